package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.client.Environment.Ending;
import io.balsa.raft.remote.client.HttpEnvironment;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.transport.http.tls.TestCertificate;
import io.balsa.raft.typed.Codec;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What must still hold when callers send requests themselves, and the selector thread reads the responses. */
@Timeout(60)
@Tag("long")
class DirectResponsesTest {

    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(2);

    @RegisterExtension
    final RaftCluster<Account> cluster = Account.cluster(1, Account::new);

    private final Resources resources = new Resources();

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    @Test
    void aSlowCertificateCheckDelaysNoOtherConnection() throws Exception {
        CompletableFuture<Void> checking = new CompletableFuture<>();
        CompletableFuture<Void> checked = new CompletableFuture<>();
        URI plain = resources.own(RaftEndpoint.builder(node()).start()).uri();
        URI secure = secureEndpoint(TestCertificate.create(directory, "server"));
        SSLContext slow = trustingAfter(() -> {
            checking.complete(null);
            checked.join();
        });
        ClientSettings settings = new ClientSettings(Account.CLUSTER, List.of(plain), LONG_NANOS, LONG_NANOS, 1, 1, 1);
        HttpEnvironment http =
                resources.own(new HttpEnvironment(settings, Optional.of(slow), Optional.empty(), uri -> true));
        resources.onClose(() -> checked.complete(null));
        CompletableFuture<Ending> delayed = probe(http, secure);
        checking.get();

        assertThat(probe(http, plain).get()).isEqualTo(Ending.COMPLETE);

        checked.complete(null);
        assertThat(delayed.get()).isEqualTo(Ending.COMPLETE);
    }

    @Test
    void answersOfAnySizeArriveWholeOverTls() throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        RemoteGroup group = resources
                .own(RaftClient.builder()
                        .cluster(Account.CLUSTER)
                        .seeds(secureEndpoint(server).toString())
                        .tls(ClientTls.trusting(server.certificate()))
                        .build())
                .group(0);

        for (int bytes : List.of(1, 32_000, 32_768, 50_000, 3_000_000, 1)) {
            byte[] query = Codec.utf8().encode(String.valueOf(bytes));
            assertThat(group.direct()
                            .orElseThrow()
                            .read(ReadPolicy.LOCAL, query)
                            .get())
                    .hasSize(bytes);
        }
    }

    /** An interrupted thread closes a blocking channel that it writes to, and a lock's release often comes from such a thread. */
    @Test
    void anInterruptedCallerKeepsItsStatusAndGetsItsResult() {
        URI uri = resources.own(RaftEndpoint.builder(node()).start()).uri();
        RemoteGroup group =
                resources.own(RaftClient.of(Account.CLUSTER, uri.toString())).group(0);

        for (long total = 1; total <= 20; total++) {
            Thread.currentThread().interrupt();
            var applied = group.direct().orElseThrow().propose(Codec.int64().encode(1L));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(Codec.int64().decode(applied.join().result())).isEqualTo(total);
        }
    }

    private RaftNode node() {
        return cluster.node(cluster.leader());
    }

    private URI secureEndpoint(TestCertificate server) {
        return resources
                .own(RaftEndpoint.builder(node())
                        .tls(server.trusting(server.certificate()))
                        .start())
                .uri();
    }

    private static CompletableFuture<Ending> probe(HttpEnvironment http, URI endpoint) {
        CompletableFuture<Ending> ending = new CompletableFuture<>();
        byte[] batch = new Batch(Account.CLUSTER, 1000, 0, List.of()).encode();
        http.send(endpoint, batch, LONG_NANOS, replies -> {}, ending::complete);
        return ending;
    }

    private static SSLContext trustingAfter(Runnable check) throws GeneralSecurityException {
        X509TrustManager manager = new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {
                check.run();
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(null, new TrustManager[] {manager}, null);
        return context;
    }
}
