package dev.quorate.node.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

@SuppressWarnings("SameNameButDifferent") // they stand for the releases of one class
class CodeHashTest {
    interface First {
        final class Scale {
            private Scale() {}

            static long factor() {
                return 1;
            }
        }

        record Cents(long value) {
            long read() {
                return value * Scale.factor();
            }
        }
    }

    interface Second {
        final class Scale {
            private Scale() {}

            static long factor() {
                return 100;
            }
        }

        record Cents(long value) {
            long read() {
                return value * Scale.factor();
            }
        }
    }

    static class Stamped {
        final Instant at = Instant.now();
    }

    static final class Order extends Stamped {}

    @Test
    void codeCountsWithWhatItCallsInOtherClasses() {
        assertThat(CodeHash.of(First.Cents.class, "read"::equals).toString())
                .isNotEqualTo(CodeHash.of(Second.Cents.class, "read"::equals).toString());
        assertThat(CodeHash.of(First.Cents.class, "value"::equals))
                .hasToString(CodeHash.of(Second.Cents.class, "value"::equals).toString());
    }

    interface Rates {
        enum Currency {
            HUF(2);
            final int scale;

            Currency(int scale) {
                this.scale = scale;
            }
        }

        record Money(Currency currency) {
            int scale() {
                return currency.scale;
            }
        }
    }

    interface OtherRates {
        enum Currency {
            HUF(0);
            final int scale;

            Currency(int scale) {
                this.scale = scale;
            }
        }

        record Money(Currency currency) {
            int scale() {
                return currency.scale;
            }
        }
    }

    @Test
    void theFieldsOfConstantsCountWhereCodeReadsThem() {
        assertThat(CodeHash.of(Rates.Money.class, "scale"::equals).toString())
                .isNotEqualTo(CodeHash.of(OtherRates.Money.class, "scale"::equals).toString());
    }

    @Test
    void aClockIsFoundInASuperclass() {
        assertThat(CodeHash.of(Order.class, "<init>"::equals).varies()).isTrue();
        assertThat(CodeHash.of(First.Cents.class).varies()).isFalse();
    }

    @Test
    void subclassesAreFoundWithoutAList() {
        assertThat(Subclasses.of(Stamped.class)).containsExactly(Order.class);
    }
}
