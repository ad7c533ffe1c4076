package io.balsa.raft.benchmarks.support;

import io.balsa.raft.text.Durations;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Numbers as they are written on the command line. */
public final class Numbers {

    private Numbers() {}

    /** A whole number that is not 0. */
    public static final class Positive implements ITypeConverter<Integer> {

        @Override
        public Integer convert(String text) {
            int number = new Natural().convert(text);
            if (number == 0) {
                throw new TypeConversionException("0 is too small");
            }
            return number;
        }
    }

    /** A whole number from 0 on. */
    public static final class Natural implements ITypeConverter<Integer> {

        @Override
        public Integer convert(String text) {
            int number = parse(text, io.balsa.raft.text.Numbers::parseInt);
            if (number < 0) {
                throw new TypeConversionException("'" + text + "' is not a non-negative integer");
            }
            return number;
        }
    }

    /** Such as {@code 1ms}, {@code 1.5s} or {@code 100us}. */
    public static Duration duration(String text) {
        return parse(text, Durations::parse);
    }

    private static <T> T parse(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
