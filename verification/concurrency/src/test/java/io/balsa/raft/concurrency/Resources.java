package io.balsa.raft.concurrency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.GroupException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.StateContents;
import io.balsa.raft.internal.host.HostHoldings;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Counts what one round of the stress test opens and closes. Thread-safe. */
final class Resources {
    /** Only a failing test waits this long. */
    static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("threads.patience", 120));

    private static final Duration LINGER = Duration.ofSeconds(Integer.getInteger("threads.linger", 60));
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final Pattern JDK_POOLS =
            Pattern.compile("ForkJoinPool\\.commonPool.*|CompletableFutureDelayScheduler");
    /**
     * The expected errors of requests that lose a race: a start after a close, a capture at an index that has passed,
     * and an export of a snapshot that was replaced.
     */
    private static final Pattern TOO_LATE = Pattern.compile("is started once|which is past|snapshot .*has replaced it");
    /** A close that times out interrupts its threads, which closes shared channels. The storage stays locked until they return. */
    private static final Pattern AFTER_TIMEOUT =
            Pattern.compile("(ClosedByInterrupt|AsynchronousClose|ClosedChannel)Exception|is in use by another server");

    final Chaos chaos;

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final Map<Object, String> open = new ConcurrentHashMap<>();
    private final Queue<RaftHost> hosts = new ConcurrentLinkedQueue<>();
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> totals;
    private final Path directory;
    private final List<String> earlierDescriptors;

    /** @param totals receives the number of resources and successful requests of each kind */
    Resources(Path directory, Map<String, Integer> totals, Chaos chaos) {
        this.chaos = chaos;
        this.directory = directory;
        this.totals = totals;
        earlierDescriptors = descriptors();
    }

    /** Counts a resource, and returns the action that must run exactly once to close it. */
    Runnable open(String kind) {
        Object key = new Object();
        add(key, kind);
        return () -> {
            if (open.remove(key) == null) {
                onFault(new AssertionError(kind + " was closed twice"));
            }
        };
    }

    private void add(Object key, String kind) {
        open.put(key, kind);
        totals.merge(kind, 1, Integer::sum);
    }

    /** Counts a future until it completes, in whatever way. */
    <T> void expect(String request, CompletableFuture<T> future) {
        Object key = new Object();
        open.put(key, "future of " + request);
        var _ = future.whenComplete((value, failure) -> {
            if (failure == null) {
                totals.merge(request, 1, Integer::sum);
            } else {
                onFailure(failure);
            }
            if (value instanceof StateContents contents) {
                contents.close();
            }
            open.remove(key);
        });
    }

    /** Accepts only refusals and injected failures. */
    void onFailure(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        boolean expected = TOO_LATE.matcher(root.toString()).find()
                || (chaos.stalls() && AFTER_TIMEOUT.matcher(root.toString()).find());
        if (!(expected
                || root instanceof RaftException
                || root instanceof GroupException
                || root instanceof Chaos.Injected
                || (root instanceof CommandFailedException
                        && root.getMessage().contains(Chaos.Injected.class.getName())))) {
            onFault(root);
        }
    }

    void onFault(Throwable fault) {
        StringWriter trace = new StringWriter();
        fault.printStackTrace(new PrintWriter(trace));
        faults.add(trace.toString());
    }

    void watch(RaftHost host) {
        hosts.add(host);
        expect("host termination", host.terminated());
    }

    /**
     * Counts a part as open until its first close, and likewise the storages and snapshots that the part returns. The
     * returned proxy may fail the part's start at random.
     */
    <T> T track(Class<T> type, T part) {
        add(part, type.getSimpleName());
        return proxy(type, part);
    }

    private <T> T proxy(Class<T> type, T part) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("open")) {
                add(part, type.getSimpleName());
            }
            try {
                Object result = method.invoke(part, arguments);
                switch (method.getName()) {
                    case "close" -> open.remove(part);
                    case "bind", "open", "start" -> chaos.failOneIn(25);
                    default -> {}
                }
                return trackResult(result);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object trackResult(Object result) {
        return switch (result) {
            case Storage storage -> proxy(Storage.class, storage); // a group's storage holds nothing until it is opened
            case SnapshotSink sink -> track(SnapshotSink.class, sink);
            case Optional<?> found
            when found.orElse(null) instanceof SnapshotSource source ->
                Optional.of(track(SnapshotSource.class, source));
            case null, default -> result;
        };
    }

    /** Waits, because a thread ends a little after its last action. */
    void assertAllClosed() {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .atMost(LINGER)
                .untilAsserted(() -> assertThat(leftOpen()).as("left open").isEmpty());
        assertThat(faults.stream().distinct()).as("unexpected failures").isEmpty();
    }

    private List<String> leftOpen() {
        List<String> left = new ArrayList<>(descriptors());
        earlierDescriptors.forEach(left::remove);
        left.addAll(open.values());
        hosts.forEach(host -> left.addAll(HostHoldings.of(host)));
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!earlierThreads.contains(thread)
                    && !JDK_POOLS.matcher(thread.getName()).matches()) {
                left.add("thread " + thread.getName());
            }
        }
        return left;
    }

    /** The open sockets, selectors and files of this round; none on a system other than Linux. */
    private List<String> descriptors() {
        File[] links = Objects.requireNonNullElse(DESCRIPTORS.toFile().listFiles(), new File[0]);
        return Stream.of(links)
                .flatMap(link -> targetOf(link.toPath()))
                .filter(target -> !target.isAbsolute() || target.startsWith(directory))
                .map(target -> "descriptor " + target)
                .toList();
    }

    private static Stream<Path> targetOf(Path link) {
        try {
            return Stream.of(Files.readSymbolicLink(link));
        } catch (IOException e) {
            return Stream.empty(); // closed meanwhile
        }
    }
}
