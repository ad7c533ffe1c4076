package io.balsa.raft.internal.shared.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which stages of a request refuse a wait. */
final class OwnedFutureTest {

    private static final Executor NEVER = task -> {};

    interface Race extends BiFunction<CompletableFuture<String>, CompletableFuture<String>, CompletableFuture<?>> {}

    static List<Race> races() {
        return List.of(
                (first, second) -> first.applyToEither(second, value -> value),
                (first, second) -> first.applyToEitherAsync(second, value -> value),
                (first, second) -> first.applyToEitherAsync(second, value -> value, NEVER),
                (first, second) -> first.acceptEither(second, value -> {}),
                (first, second) -> first.acceptEitherAsync(second, value -> {}),
                (first, second) -> first.acceptEitherAsync(second, value -> {}, NEVER),
                (first, second) -> first.runAfterEither(second, () -> {}),
                (first, second) -> first.runAfterEitherAsync(second, () -> {}),
                (first, second) -> first.runAfterEitherAsync(second, () -> {}, NEVER));
    }

    static List<Consumer<CompletableFuture<String>>> otherCompletions() {
        return List.of(
                future -> future.orTimeout(1, TimeUnit.HOURS),
                future -> future.completeOnTimeout("", 1, TimeUnit.HOURS),
                future -> future.completeAsync(() -> "", NEVER));
    }

    @ParameterizedTest
    @MethodSource("races")
    void aRaceIsRefusedOnlyIfNeitherSourceCanComplete(Race race) {
        assertThat(isRefused(race.apply(own(), own()).thenRun(() -> {}))).isTrue();

        for (CompletableFuture<String> other : List.of(ownedByAnother(), new CompletableFuture<String>())) {
            assertThat(isRefused(race.apply(own(), other))).isFalse();
            assertThat(isRefused(race.apply(own(), other).thenRun(() -> {}))).isFalse();
            assertThat(isRefused(race.apply(other, own()))).isFalse();
        }
    }

    @Test
    void aRaceLeavesItsSourceRefused() {
        CompletableFuture<String> own = own();

        assertThat(isRefused(own.applyToEither(ownedByAnother(), value -> value)))
                .isFalse();
        assertThat(isRefused(CompletableFuture.anyOf(own, ownedByAnother()))).isFalse();

        assertThat(isRefused(own)).isTrue();
        assertThat(isRefused(CompletableFuture.anyOf(own))).isTrue();
        assertThat(isRefused(own.thenCombine(ownedByAnother(), String::concat))).isTrue();
    }

    @Test
    void aLongChainOfRacesOverflowsNoStack() {
        CompletableFuture<String> first = ownedByAnother();

        for (int i = 0; i < 100_000; i++) {
            first = first.applyToEither(own(), value -> value);
        }

        assertThat(isRefused(first)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("otherCompletions")
    void anotherCompletionFreesTheStageAndLaterOnesButNotItsSource(Consumer<CompletableFuture<String>> completion) {
        CompletableFuture<String> own = own();
        CompletableFuture<String> stage = own.thenApply(String::strip);

        completion.accept(stage);

        assertThat(isRefused(stage)).isFalse();
        assertThat(isRefused(stage.thenApply(String::strip))).isFalse();
        assertThat(isRefused(own)).isTrue();
        stage.cancel(false); // ends the timer
    }

    @ParameterizedTest
    @MethodSource("otherCompletions")
    void anotherCompletionFreesEarlierDependentsToo(Consumer<CompletableFuture<String>> completion) {
        CompletableFuture<String> stage = own().thenApply(String::strip);
        CompletableFuture<String> dependent = stage.thenApply(String::strip);

        completion.accept(stage);

        assertThat(isRefused(dependent)).isFalse();
        stage.cancel(false);
    }

    @Test
    void aTimeoutOutlastsASessionsRetry() {
        OwnedFuture<String> outcome = OwnedFuture.after(own());
        var _ = outcome.orTimeout(1, TimeUnit.HOURS);

        outcome.dependOn(own());

        assertThat(isRefused(outcome)).isFalse();
        outcome.cancel(false);
    }

    private static boolean isRefused(CompletableFuture<?> stage) {
        return stage instanceof OwnedFuture<?> owned && owned.wouldDeadlock(stage);
    }

    /** A request that the calling thread must complete. */
    private static CompletableFuture<String> own() {
        return ownedBy(awaited -> true);
    }

    private static CompletableFuture<String> ownedByAnother() {
        return ownedBy(awaited -> false);
    }

    private static CompletableFuture<String> ownedBy(FutureOwner owner) {
        OwnedFuture<String> future = new OwnedFuture<>();
        future.setOwner(owner);
        return future;
    }
}
