package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;

/// Refuses to read a number with a fraction as an integer, which Jackson would truncate. `3.0` is
/// still read as 3. Refuses likewise a number that a `float` or `double` would round.
final class WholeNumbers extends JsonParserDelegate {
    WholeNumbers(JsonParser source) {
        super(source);
    }

    private JsonParser whole() throws IOException {
        if (hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                && getDecimalValue().stripTrailingZeros().scale() > 0) {
            throw new JsonParseException(this, "a number with a fraction does not fit an integer");
        }
        return delegate;
    }

    @Override
    public byte getByteValue() throws IOException {
        return whole().getByteValue();
    }

    @Override
    public short getShortValue() throws IOException {
        return whole().getShortValue();
    }

    @Override
    public int getIntValue() throws IOException {
        return whole().getIntValue();
    }

    @Override
    public long getLongValue() throws IOException {
        return whole().getLongValue();
    }

    @Override
    public int getValueAsInt() throws IOException {
        return whole().getValueAsInt();
    }

    @Override
    public long getValueAsLong() throws IOException {
        return whole().getValueAsLong();
    }

    @Override
    public BigInteger getBigIntegerValue() throws IOException {
        return whole().getBigIntegerValue();
    }

    @Override
    public float getFloatValue() throws IOException {
        float value = delegate.getFloatValue();
        requireExact(Float.isFinite(value) ? Float.toString(value) : "0");
        return value;
    }

    @Override
    public double getDoubleValue() throws IOException {
        double value = delegate.getDoubleValue();
        requireExact(Double.isFinite(value) ? Double.toString(value) : "0");
        return value;
    }

    /// @param written the value as it would be stored again
    private void requireExact(String written) throws IOException {
        if (!written.equals(getText())
                && new BigDecimal(written).compareTo(new BigDecimal(getText())) != 0) {
            throw new JsonParseException(this, "a number does not fit a float or double");
        }
    }
}
