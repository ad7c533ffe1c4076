package io.balsa.raft.concurrency;

import io.balsa.raft.internal.runtime.agent.ThreadScheduler;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuarantee;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;

/** A few threads and a check of their outcome, which Lincheck's model checker runs in many interleavings. */
public record Race(List<Runnable> threads, Runnable check) {

    private static final int INTERLEAVINGS = Integer.getInteger("threads.interleavings", 30);

    /** No test looks for a race inside these classes, so switching threads there would waste interleavings. */
    private static final Set<String> UNCONTENDED = Set.of(
            "java.lang.ThreadLocal",
            "java.util.Collections.SynchronizedSet",
            "java.util.concurrent.CompletableFuture",
            "java.util.concurrent.CopyOnWriteArrayList",
            "java.util.concurrent.CopyOnWriteArrayList.COWIterator");

    /** Static, because Lincheck instantiates {@link Execution} by reflection. */
    private static Supplier<Race> current;

    public static Race of(Runnable... threads) {
        return new Race(List.of(threads), () -> {});
    }

    /** Sets the check, which runs after all threads have ended. */
    public Race then(Runnable newCheck) {
        return new Race(threads, newCheck);
    }

    /**
     * Fails with the interleaving if a thread throws or waits forever, or if the check fails.
     *
     * @param setup creates new objects for each interleaving, and starts no thread
     */
    public static void explore(Supplier<Race> setup) {
        explore(1, setup);
    }

    /** For a long race: divides the number of interleavings by its relative cost. */
    public static synchronized void explore(int cost, Supplier<Race> setup) {
        current = setup;
        List<List<Actor>> threads = IntStream.range(0, setup.get().threads.size())
                .mapToObj(index -> List.of(actor("run", index)))
                .toList();
        new ModelCheckingOptions()
                .iterations(0)
                .addCustomScenario(new ExecutionScenario(List.of(), threads, List.of(), actor("check")))
                .invocationsPerIteration(Math.max(1, INTERLEAVINGS / cost))
                .verifier(EpsilonVerifier.class)
                .minimizeFailedScenario(false)
                .addGuarantee(blocksIn(ThreadScheduler.class.getName() + ".Runner", "park"))
                .addGuarantee(blocksIn(ReentrantLock.class.getName() + ".NonfairSync", "acquire"))
                .addGuarantee(
                        ManagedStrategyGuaranteeKt.forClasses(name -> name.startsWith(CountDownLatch.class.getName())
                                        || name.startsWith(AbstractQueuedSynchronizer.class.getName()))
                                .allMethods()
                                .mute$lincheck())
                .addGuarantee(ManagedStrategyGuaranteeKt.forClasses(Execution.class.getCanonicalName())
                        .methods("verify")
                        .ignore())
                .addGuarantee(ManagedStrategyGuaranteeKt.forClasses(UNCONTENDED::contains)
                        .methods(name -> !name.equals("forEach"))
                        .ignore())
                .invocationTimeout$lincheck(TimeUnit.MINUTES.toMillis(5))
                .check(Execution.class);
    }

    /**
     * Lincheck returns from a park at once, which would hide every lost wake-up, unless the calling method is muted. Muting is not
     * public API, so {@link ThreadMutantsTest} must pass after an upgrade.
     */
    private static ManagedStrategyGuarantee blocksIn(String canonicalClassName, String method) {
        return ManagedStrategyGuaranteeKt.forClasses(canonicalClassName)
                .methods(method)
                .mute$lincheck();
    }

    private static Actor actor(String name, Object... arguments) {
        Method method = Stream.of(Execution.class.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        return new Actor(method, List.of(arguments), false, false, false, false, false);
    }

    /** Has no timeout, because Lincheck ends a timed wait at once. It reports an endless wait as a deadlock. */
    public static void waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** One run of the current race. */
    public static final class Execution {
        private final Race race = current.get();
        private Throwable failure;

        /** Lincheck would take an exception for a valid result. */
        public void run(int thread) {
            try {
                race.threads.get(thread).run();
            } catch (RuntimeException | AssertionError e) {
                failure = e;
            }
        }

        @Validate
        public void check() {
            verify();
        }

        private void verify() {
            if (failure != null) {
                throw new AssertionError("a thread failed", failure);
            }
            race.check.run();
        }
    }
}
