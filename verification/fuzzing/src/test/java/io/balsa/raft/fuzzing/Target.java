package io.balsa.raft.fuzzing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A parser and its contract: for any input it returns a value or throws a documented error, and allocates in proportion
 * to the input. Not thread-safe.
 *
 * @param <T> what the parser returns
 */
public final class Target<T> {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The bytes that a parser may allocate for each byte of input, including garbage. */
    private static final int ALLOCATION_PER_BYTE = 1 << 10;

    /**
     * Jazzer's hooks allocate at each comparison of strings. The measurement cannot separate that from the parser's own
     * allocation.
     */
    private static final int ALLOCATION_PER_TEXT_BYTE = (SearchProcess.isCurrent() ? 32 : 1) * ALLOCATION_PER_BYTE;

    /** A function that may throw. */
    public interface Conversion<A, B> {
        B apply(A argument) throws Exception;
    }

    /** Throws if a value that the parser returned is wrong. */
    public interface Check<T> {
        void verify(byte[] input, T value) throws Exception;
    }

    private final String name;
    private final Conversion<byte[], T> parser;
    private final List<byte[]> seeds = new ArrayList<>();
    private final List<Class<? extends Exception>> errors = new ArrayList<>();
    private final List<Check<T>> checks = new ArrayList<>();
    private UnaryOperator<byte[]> checksums = UnaryOperator.identity();
    private long fixedAllocationBytes = 256 << 10;
    private long allocationPerInputByte = ALLOCATION_PER_BYTE;

    private Target(String name, Conversion<byte[], T> parser) {
        this.name = name;
        this.parser = parser;
    }

    /** A parser refuses an input by returning an empty {@link Optional}, or as {@link #throwing} declares. */
    public static <T> Target<T> ofBytes(String name, Conversion<byte[], T> parser) {
        return new Target<>(name, parser);
    }

    public static <T> Target<T> ofBuffer(String name, Conversion<ByteBuffer, T> parser) {
        return ofBytes(name, input -> parser.apply(ByteBuffer.wrap(input)));
    }

    public static <T> Target<T> ofStream(String name, Conversion<DataInputStream, T> parser) {
        return ofBytes(name, input -> parser.apply(new DataInputStream(new ByteArrayInputStream(input))));
    }

    public static <T> Target<T> ofText(String name, Conversion<String, T> parser) {
        return ofBytes(name, input -> parser.apply(new String(input, UTF_8)))
                .allocatingPerInputByte(ALLOCATION_PER_TEXT_BYTE);
    }

    /** For a parser that reads a text file, which is in memory where the system allows it. */
    public static <T> Target<T> ofFile(String name, Conversion<Path, T> parser) {
        Path memory = Path.of("/dev/shm");
        Path directory = Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir"));
        return ofBytes(name, input -> {
                    Path file = Files.createTempFile(directory, "balsa-fuzz-", "");
                    try {
                        return parser.apply(Files.write(file, input));
                    } finally {
                        Files.delete(file);
                    }
                })
                .allocatingPerInputByte(ALLOCATION_PER_TEXT_BYTE);
    }

    /** Declares an error that the parser documents. */
    public Target<T> throwing(Class<? extends Exception> error) {
        errors.add(error);
        return this;
    }

    /** Adds valid inputs, from which the search starts. */
    public Target<T> seededWith(Stream<byte[]> inputs) {
        inputs.forEach(seeds::add);
        return this;
    }

    public Target<T> seededWith(byte[]... inputs) {
        return seededWith(Arrays.stream(inputs));
    }

    public Target<T> seededWith(String... inputs) {
        return seededWith(Stream.of(inputs).map(text -> text.getBytes(UTF_8)));
    }

    /** Sets the function that makes a mutated input's checksums valid again. It may change its argument. */
    public Target<T> checksummedBy(UnaryOperator<byte[]> function) {
        checksums = function;
        return this;
    }

    /** Sets what the parser may allocate however short the input is, such as its buffers. */
    public Target<T> allocating(long fixedBytes) {
        fixedAllocationBytes = fixedBytes;
        return this;
    }

    public Target<T> allocatingPerInputByte(long bytes) {
        allocationPerInputByte = bytes;
        return this;
    }

    public Target<T> checking(Check<T> check) {
        checks.add(check);
        return this;
    }

    /** Requires that encoding an accepted value gives the input. */
    public Target<T> canonical(Conversion<T, byte[]> encoder) {
        return checking((input, value) ->
                require(Arrays.equals(input, encoder.apply(value)), "the encoding differs from the input"));
    }

    /**
     * For a format in which a value has several encodings: requires that the encoder's own output survives a round
     * trip.
     */
    public Target<T> roundTrip(Conversion<T, byte[]> encoder) {
        return checking((input, value) -> {
            byte[] encoded = encoder.apply(value);
            require(Arrays.equals(encoded, encoder.apply(parser.apply(encoded))), "a round trip changes the value");
        });
    }

    /** Throws unless the condition holds. This is much faster than AssertJ. */
    public static void require(boolean condition, String problem) {
        if (!condition) {
            throw new AssertionError(problem);
        }
    }

    String name() {
        return name;
    }

    List<byte[]> seeds() {
        return seeds;
    }

    byte[] withChecksums(byte[] input) {
        return checksums.apply(input.clone());
    }

    /** Returns whether the parser accepts the input. Whatever this method throws is a finding. */
    boolean accepts(byte[] input) throws Exception {
        long limit = fixedAllocationBytes + allocationPerInputByte * input.length;
        long allocated = 0;
        for (int attempt = 0; attempt < 3; attempt++) { // loading classes and linking call sites allocate too
            long before = THREADS.getCurrentThreadAllocatedBytes();
            Optional<T> value = parse(input.clone());
            allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (allocated <= limit) {
                for (int i = 0; value.isPresent() && i < checks.size(); i++) {
                    checks.get(i).verify(input, value.get());
                }
                return value.isPresent();
            }
        }
        throw new AssertionError(
                "allocated " + allocated + " bytes for an input of " + input.length + "; the limit is " + limit);
    }

    private Optional<T> parse(byte[] input) throws Exception {
        try {
            return Optional.of(parser.apply(input)).filter(value -> !(value instanceof Optional<?> it && it.isEmpty()));
        } catch (Exception e) {
            if (errors.stream().noneMatch(error -> error.isInstance(e))) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
