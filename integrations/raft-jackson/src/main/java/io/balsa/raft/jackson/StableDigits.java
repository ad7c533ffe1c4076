package io.balsa.raft.jackson;

import io.balsa.raft.level.LibraryFeature;
import io.balsa.raft.runtime.state.ApplyScope;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.io.NumberOutput;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.util.JsonGeneratorDelegate;

/**
 * Keeps the digits of the smallest floating-point numbers (ADR 199). If one digit identifies a number, the JDK and Jackson up to 3.2 print
 * the nearest two, as in {@code 4.9E-324}. Jackson 3.3 prints {@code 5.0E-324}. Only subnormal numbers are so coarse that this differs.
 */
final class StableDigits {

    private static final MathContext TWO_DIGITS = new MathContext(2, RoundingMode.HALF_EVEN);

    private StableDigits() {}

    /** Corrects the factory's generators, if this Jackson needs that. */
    static JsonFactoryBuilder addTo(JsonFactoryBuilder builder) {
        return NumberOutput.toString(Double.MIN_VALUE, true).equals("4.9E-324")
                ? builder
                : builder.addDecorator((factory, standard) -> new Generator(standard));
    }

    static String toString(double number) {
        String shortest = NumberOutput.toString(number, true);
        return isSubnormal(number) ? corrected(shortest, number) : shortest;
    }

    static String toString(float number) {
        String shortest = NumberOutput.toString(number, true);
        return isSubnormal(number) ? corrected(shortest, number) : shortest;
    }

    private static boolean isSubnormal(double number) {
        return Math.abs(number) < Double.MIN_NORMAL && number != 0;
    }

    private static boolean isSubnormal(float number) {
        return Math.abs(number) < Float.MIN_NORMAL && number != 0;
    }

    private static String corrected(String shortest, double number) {
        if (!shortest.contains(".0E") || !LibraryFeature.STABLE_DIGITS.isActiveAt(ApplyScope.stateLevel())) {
            return shortest;
        }
        return new BigDecimal(number).round(TWO_DIGITS).toString();
    }

    private static final class Generator extends JsonGeneratorDelegate {

        Generator(JsonGenerator standard) {
            super(standard, /* delegateCopyMethods= */ false);
        }

        @Override
        public JsonGenerator writeNumber(double number) {
            return isSubnormal(number) && printsShortest()
                    ? writeNumber(StableDigits.toString(number))
                    : super.writeNumber(number);
        }

        @Override
        public JsonGenerator writeNumber(float number) {
            return isSubnormal(number) && printsShortest()
                    ? writeNumber(StableDigits.toString(number))
                    : super.writeNumber(number);
        }

        @Override
        public JsonGenerator writeArray(double[] numbers, int offset, int length) {
            writeStartArray(numbers, length);
            for (int i = offset; i < offset + length; i++) {
                writeNumber(numbers[i]);
            }
            return writeEndArray();
        }

        /** Otherwise the JDK prints the number. */
        private boolean printsShortest() {
            return isEnabled(StreamWriteFeature.USE_FAST_DOUBLE_WRITER);
        }
    }
}
