package io.balsa.raft.coordination;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RegistrationTest {

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Coordinator coordinator = cluster.connect();
    private final Coordinator other = cluster.connect();
    private final List<Hold> holds = new ArrayList<>();

    @Test
    void aKeyIsWrittenAgainAfterAnOutage() {
        Registration registration = coordinator.register("key", "value", TIME_TO_LIVE);
        assertThat(registration.isActive()).isTrue();

        beginOutage(40_000);
        assertThat(coordinator.health().ready()).isFalse();
        assertThat(coordinator.health().problems()).singleElement().asString().contains("registration of key \"key\"");
        endOutage();

        assertThat(valueOf("key")).contains("value");
        assertThat(coordinator.health().problems()).isEmpty();
        assertThat(coordinator.lostLeases()).isEqualTo(1);
        assertThat(cluster.warnings)
                .filteredOn(line -> line.contains("registration"))
                .hasSize(1);
    }

    @Test
    void aKeyWithALongLeaseKeepsItsRevisionThroughAnOutage() {
        coordinator.register("key", "value", Duration.ofMinutes(5));
        Optional<KeyValue> before = other.get("key").join();

        beginOutage(60_000);
        endOutage();

        assertThat(other.get("key").join()).isPresent().isEqualTo(before);
    }

    @Test
    void aKeyWaitsQuietlyForItsNodeToStart() {
        cluster.onCommand = operation -> failedFuture(new NodeStoppedException("the node was not started"));
        coordinator.register("key", "value", TIME_TO_LIVE);
        cluster.pass(20_000);

        endOutage();

        assertThat(valueOf("key")).contains("value");
        assertThat(cluster.warnings).isEmpty();
        assertThat(cluster.sent).hasSizeLessThan(40);
    }

    @Test
    void twoRegistrationsOfOneKeyDoNotFightAndTheSurvivorRestoresIt() {
        Registration first = coordinator.register("key", "first", TIME_TO_LIVE);
        Registration second = other.register("key", "second", TIME_TO_LIVE);
        cluster.pass(10_000);
        assertThat(cluster.sent).filteredOn(Operation.Put.class::isInstance).hasSize(2);
        assertThat(first.isActive()).isFalse();

        second.close();
        cluster.pass(5000);

        assertThat(valueOf("key")).contains("first");
        assertThat(first.isActive()).isTrue();
    }

    @Test
    void aKeyThatIsWrittenWithItsOwnValueStillEndsWithItsRegistration() {
        Registration registration = coordinator.register("key", "value", TIME_TO_LIVE);
        other.put("key", "value").join();
        cluster.pass(5000);

        registration.close();

        assertThat(valueOf("key")).isEmpty();
    }

    @Test
    void aCandidateIsInactiveWhileItsListenerOutlastsItsHold() {
        List<String> problems = new ArrayList<>();

        coordinator.campaign("lock", "", TIME_TO_LIVE, hold -> {
            hold.close();
            coordinator.health().problems().forEach(problem -> problems.add(problem.sentence()));
        });

        assertThat(problems).singleElement().asString().contains("has not returned");
        assertThat(coordinator.health().ready()).isTrue();
    }

    @Test
    void closingEndsEverythingForGood() {
        Registration key = coordinator.register("key", "value", TIME_TO_LIVE);
        coordinator.campaign("lock", "", TIME_TO_LIVE, holds::add);
        coordinator.follow("", keys -> {});

        key.close();
        assertThat(valueOf("key")).isEmpty();
        assertThat(coordinator.health().problems()).isEmpty();
        coordinator.close();
        cluster.sent.clear();
        cluster.pass(10_000);

        assertThat(cluster.sent).isEmpty();
        assertThat(cluster.openWatches()).isZero();
        assertThat(cluster.warnings).isEmpty();
        assertThat(other.holder("lock").join()).isEmpty();
        assertThat(coordinator.health().live()).isFalse();
        assertThatThrownBy(() -> coordinator.follow("", keys -> {})).isInstanceOf(CoordinationException.class);
    }

    @Test
    void aFollowedPrefixResumesWithoutRepeatingItsList() {
        List<Integer> sizes = new ArrayList<>();
        Registration watch = coordinator.follow("", keys -> sizes.add(keys.size()));

        beginOutage(40_000);
        assertThat(watch.isActive()).isFalse();
        endOutage();
        other.put("key", "value").join();

        assertThat(sizes).containsExactly(0, 1);
        assertThat(watch.isActive()).isTrue();
    }

    @Test
    void aFollowedPrefixIsInactiveWhileItsListenerIsStuck() {
        List<Runnable> calls = new ArrayList<>();
        Coordinator slow = Coordinator.builder().callbackExecutor(calls::add).build(cluster, cluster);
        Registration watch = slow.follow("", keys -> {});
        assertThat(slow.health().problems()).asString().contains("has not returned");
        calls.remove(0).run();
        other.put("key", "value").join();
        assertThat(watch.isActive()).isTrue();

        cluster.pass(40_000);

        assertThat(slow.health().problems()).asString().contains("has not returned");
        calls.remove(0).run();
        assertThat(watch.isActive()).isTrue();
    }

    @Test
    void aLeaseThatIsGrantedAfterTheCloseIsRevoked() {
        CompletableFuture<Applied> slow = new CompletableFuture<>();
        cluster.onCommand = operation -> slow;
        Registration registration = coordinator.register("key", "value", TIME_TO_LIVE);
        cluster.onCommand = cluster::apply;
        registration.close();

        slow.complete(cluster.apply(cluster.sent.get(0)).join());

        assertThat(cluster.sent).hasExactlyElementsOfTypes(Operation.Grant.class, Operation.Revoke.class);
    }

    @Test
    void aClosedRegistrationDoesNotAskForItsLeaseAgain() {
        beginOutage(0);
        cluster.answersQueries = true; // so that the group check passes
        coordinator.register("key", "value", TIME_TO_LIVE).close();

        endOutage();

        assertThat(cluster.sent).hasSize(1);
    }

    @Test
    void aListenerThatThrowsGetsTheAnswerAgain() {
        List<Optional<Holder>> calls = new ArrayList<>();
        Registration watch = coordinator.followHolder("lock", holder -> {
            calls.add(holder);
            assertThat(calls).as("not yet").hasSize(3);
        });

        cluster.pass(5000);

        assertThat(calls).hasSize(3);
        assertThat(watch.isActive()).isTrue();
        assertThat(cluster.warnings).singleElement().asString().contains("not yet");
    }

    @Test
    void aCandidateStandsAgainWithoutRevokingItsLostLease() {
        coordinator.campaign("lock", "", TIME_TO_LIVE, holds::add);

        beginOutage(10_000);
        endOutage();

        assertThat(holds).map(Hold::isValid).containsExactly(false, true);
        assertThat(cluster.sent).noneMatch(Operation.Revoke.class::isInstance);
    }

    @Test
    void aCandidateThatClosesItsHoldWaitsBehindTheNext() {
        Registration first = coordinator.campaign("lock", "first", TIME_TO_LIVE, holds::add);
        Registration second = other.campaign("lock", "second", TIME_TO_LIVE, holds::add);

        holds.get(0).close();
        cluster.pass(100);
        assertThat(other.holder("lock").join()).map(Holder::value).contains("second");
        assertThat(first.isActive()).isTrue();
        second.close();

        assertThat(holds).map(Hold::isValid).containsExactly(false, false, true);
    }

    @Test
    void aCandidateThatResignsAtOnceDoesNotSpin() {
        coordinator.campaign("lock", "", TIME_TO_LIVE, Hold::close);

        cluster.pass(999);

        assertThat(cluster.sent).filteredOn(Operation.Acquire.class::isInstance).hasSize(10);
    }

    @Test
    void followingAPrefixReplacesItsFailedWatch() {
        var _ = coordinator.watch("config/", keys -> {});
        beginOutage(40_000);
        endOutage();
        assertThat(coordinator.health().problems()).hasSize(1);

        coordinator.follow("config/", keys -> {});

        assertThat(coordinator.health().problems()).isEmpty();
    }

    @Test
    void aCandidateWhoseListenerThrowsLetsTheNextLead() {
        coordinator.campaign("lock", "broken", TIME_TO_LIVE, hold -> {
            throw new IllegalStateException("cannot start the job");
        });

        other.campaign("lock", "sound", TIME_TO_LIVE, holds::add);

        assertThat(holds).map(Hold::isValid).containsExactly(true);
        assertThat(cluster.warnings).singleElement().asString().contains("cannot start the job");
    }

    @Test
    void aCandidateDoesNotStandAgainBeforeItsListenerHasReturned() {
        List<Runnable> calls = new ArrayList<>();
        Coordinator slow = Coordinator.builder().callbackExecutor(calls::add).build(cluster, cluster);
        slow.campaign("lock", "", TIME_TO_LIVE, holds::add);
        beginOutage(10_000);
        endOutage();
        assertThat(other.holder("lock").join()).isEmpty();
        assertThat(slow.health().problems()).asString().contains("has not returned");

        calls.remove(0).run();
        calls.remove(0).run();

        assertThat(holds).map(Hold::isValid).containsExactly(true);
    }

    @Test
    void aPlainWatchAndLeaseThatEndAreReportedUntilTheyAreReplaced() {
        Runnable start = () -> {
            var _ = coordinator.watch("config/", keys -> {});
            coordinator.lease(TIME_TO_LIVE).join();
        };
        start.run();

        beginOutage(40_000);
        endOutage();

        assertThat(cluster.warnings).anyMatch(line -> line.contains("watch of prefix \"config/\" has ended"));
        assertThat(coordinator.health().problems()).hasSize(2);
        start.run();
        assertThat(coordinator.health().problems()).isEmpty();
    }

    private void beginOutage(long millis) {
        cluster.onCommand = operation -> failedFuture(new NotLeaderException(Optional.empty()));
        cluster.answersQueries = false;
        cluster.pass(millis);
    }

    /** Waits long enough for a request that got no reply to be repeated. */
    private void endOutage() {
        cluster.onCommand = cluster::apply;
        cluster.answersQueries = true;
        cluster.pass(11_000);
    }

    private Optional<String> valueOf(String key) {
        return other.get(key).join().map(KeyValue::value);
    }
}
