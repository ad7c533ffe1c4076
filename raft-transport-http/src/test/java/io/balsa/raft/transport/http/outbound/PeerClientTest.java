package io.balsa.raft.transport.http.outbound;

import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.net.http.HttpClient;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("PeerClientTest: A peer client")
class PeerClientTest {

    /** Leads from the JDK's client back to its owner, as the body of a stream does. */
    private static final class Owner implements Executor {
        private final PeerClient client =
                new PeerClient(HttpClient.newBuilder().executor(this).sslContext(new DisabledSslContext()), this);

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }

    @Test
    @DisplayName("is collected after it is closed, although the JDK's client refers to it")
    void isCollected() {
        WeakReference<Owner> owner = closedOwner();

        await().until(() -> {
            System.gc();
            return owner.refersTo(null);
        });
    }

    private static WeakReference<Owner> closedOwner() {
        Owner owner = new Owner();
        owner.client.close();
        return new WeakReference<>(owner);
    }
}
