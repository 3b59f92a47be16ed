package dev.quorate.internal.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;

/// Refuses to read a number with a fraction as an integer, which Jackson would truncate. `3.0` is
/// still read as 3. Refuses likewise a number that a `float` or `double` would round.
final class WholeNumbers extends JsonParserDelegate {
    WholeNumbers(JsonParser source) {
        super(source);
    }

    private JsonParser whole() {
        if (hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                && getDecimalValue().stripTrailingZeros().scale() > 0) {
            throw new StreamReadException(this, "a number with a fraction does not fit an integer");
        }
        return delegate;
    }

    @Override
    public byte getByteValue() {
        return whole().getByteValue();
    }

    @Override
    public short getShortValue() {
        return whole().getShortValue();
    }

    @Override
    public int getIntValue() {
        return whole().getIntValue();
    }

    @Override
    public long getLongValue() {
        return whole().getLongValue();
    }

    @Override
    public int getValueAsInt() {
        return whole().getValueAsInt();
    }

    @Override
    public long getValueAsLong() {
        return whole().getValueAsLong();
    }

    @Override
    public BigInteger getBigIntegerValue() {
        return whole().getBigIntegerValue();
    }

    @Override
    public float getFloatValue() {
        float value = delegate.getFloatValue();
        requireExact(Float.isFinite(value) ? Float.toString(value) : "0");
        return value;
    }

    @Override
    public double getDoubleValue() {
        double value = delegate.getDoubleValue();
        requireExact(Double.isFinite(value) ? Double.toString(value) : "0");
        return value;
    }

    /// @param written the value as it would be stored again
    private void requireExact(String written) {
        if (!written.equals(getString())
                && new BigDecimal(written).compareTo(new BigDecimal(getString())) != 0) {
            throw new StreamReadException(this, "a number does not fit a float or double");
        }
    }
}
