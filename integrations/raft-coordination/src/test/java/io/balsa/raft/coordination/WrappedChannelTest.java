package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.typed.FollowUp;
import io.balsa.raft.typed.ServiceChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WrappedChannelTest {

    private static class Recording implements ServiceChannel {
        final List<Boolean> directCalls = new ArrayList<>();

        @Override
        public CompletableFuture<Applied> propose(byte[] command) {
            directCalls.add(CurrentCaller.isDirect());
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aGeneratedSubclassThatForwardsTheViewStillSeesEachCommand() {
        Recording proxy = new Recording() {
            @Override
            public Optional<ServiceChannel> direct() {
                return Optional.of(new Recording());
            }
        };
        FollowUp followUp = new FollowUp(new byte[0], new byte[0]);

        var _ = WrappedChannel.directViewOf(proxy).proposeAndFollow(new byte[1], followUp);

        assertThat(proxy.directCalls).containsExactly(true);
        assertThat(followUp.answer()).isCompletedWithValue(Optional.empty());
        assertThat(CurrentCaller.isDirect()).isFalse();
    }
}
