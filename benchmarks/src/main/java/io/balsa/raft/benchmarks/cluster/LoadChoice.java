package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.support.Numbers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A value of {@code --load}, such as {@code async} or {@code blocking:64}. */
record LoadChoice(LoadKind kind, Optional<Integer> size) {

    /** Parses {@code KIND[:SIZE]}. */
    static final class Converter implements ITypeConverter<LoadChoice> {

        @Override
        public LoadChoice convert(String text) {
            String[] parts = text.split(":", 2);
            LoadKind kind = kindOf(parts[0]);
            if (parts.length == 2) {
                return new LoadChoice(kind, Optional.of(new Numbers.Positive().convert(parts[1])));
            }
            if (kind.isOpenLoop()) {
                throw new TypeConversionException("'" + kind + "' needs a rate, as in " + kind + ":10000");
            }
            return new LoadChoice(kind, Optional.empty());
        }
    }

    /** Parses a kind alone. */
    static final class ClosedLoopConverter implements ITypeConverter<LoadKind> {

        @Override
        public LoadKind convert(String text) {
            if (text.contains(":") || kindOf(text).isOpenLoop()) {
                throw new TypeConversionException("expected async, blocking, virtual or callbacks");
            }
            return kindOf(text);
        }
    }

    private static LoadKind kindOf(String name) {
        return Stream.of(LoadKind.values())
                .filter(known -> known.toString().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new TypeConversionException("'" + name + "' is not one of " + List.of(LoadKind.values())));
    }

    /** One order for its own size, or else one for each concurrency. */
    List<LoadOrder> orders(List<Integer> concurrency, int payloadBytes) {
        return size.map(List::of).orElse(concurrency).stream()
                .map(each -> LoadOrder.of(kind, each, payloadBytes))
                .toList();
    }

    @Override
    public String toString() {
        return kind + size.map(number -> ":" + number).orElse("");
    }
}
