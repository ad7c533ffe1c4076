package io.balsa.raft.remote.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("ClusterHttpClientTest: The admin client's requests")
class ClusterHttpClientTest {

    @Test
    @DisplayName("carry the token to another machine only over TLS, unless plaintext is allowed")
    void protectsTheToken() throws IOException {
        URI plain = URI.create("http://192.0.2.1:8001"); // the requests are built, never sent
        URI secure = URI.create("https://192.0.2.1:8001");
        AdminClient.Builder builder =
                AdminClient.builder().servers(List.of(secure)).token("secret");

        ClusterHttpClient strict = builder.build().http();
        ClusterHttpClient lenient = builder.plaintext().build().http();

        assertThatThrownBy(() -> strict.request(plain, "/stats")).hasMessageContaining("unencrypted");
        assertThat(List.of(strict.request(secure, "/stats"), lenient.request(plain, "/stats")))
                .allSatisfy(request -> assertThat(request.build().headers().firstValue("Authorization"))
                        .hasValue("Bearer secret"));
    }
}
