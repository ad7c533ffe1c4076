package io.balsa.raft.remote.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.remote.admin.OwnOrigin;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterTest {

    private static final String TOKEN = "0123456789abcdef";
    private static final Limits LIMITS = new Limits(1 << 20, 2 << 20, 3);
    private static final AccessControl OPEN = AccessControl.builder().build();
    private static final AccessControl TOKENS =
            AccessControl.builder().token("app", TOKEN, Set.of(Right.WRITE)).build();

    @Test
    void otherMachinesNeedTlsAndCredentialsOrExplicitPlaintext() throws IOException {
        Fake plain = new Fake().with("Authorization", "Bearer " + TOKEN);
        Fake secure = new Fake().with("Authorization", "Bearer " + TOKEN);
        InetAddress elsewhere = InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 1});
        plain.address = elsewhere;
        secure.address = elsewhere;
        secure.secure = true;

        assertThat(List.of(plain.send(OPEN), plain.send(TOKENS), secure.send(OPEN)))
                .containsOnly(403);
        assertThat(List.of(
                        secure.send(TOKENS),
                        plain.send(OPEN.allowingPlaintext()),
                        plain.send(TOKENS.allowingPlaintext())))
                .containsOnly(200);
        assertThat(new Fake().send(TOKENS.allowingPlaintext())).isEqualTo(401);
        assertThatThrownBy(() -> TOKENS.checkListener(elsewhere, Optional.empty()))
                .hasMessageContaining("needs TLS");
        assertThatThrownBy(() -> OPEN.checkListener(elsewhere, Optional.of(SSLContext.getDefault())))
                .hasMessageContaining("tokens");
    }

    @Test
    void browsersMayLogInButForeignPagesAreRefused() throws IOException {
        String basic = "Basic " + Base64.getEncoder().encodeToString(("any:" + TOKEN).getBytes(UTF_8));

        assertThat(new Fake().with("Authorization", basic).send(TOKENS)).isEqualTo(200);
        assertThat(new Fake().with("Authorization", "Basic !").send(TOKENS)).isEqualTo(401);
        assertThat(new Fake()
                        .with("Authorization", basic)
                        .with("Sec-Fetch-Site", "cross-site")
                        .send(TOKENS))
                .isEqualTo(403);
        assertThat(new Fake().with("Origin", "http://page.example").send(OPEN)).isEqualTo(403);
        assertThat(new Fake().with("Host", "page.example:80").send(OPEN)).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:1, , , false, false",
        "127.0.0.1:1, http://127.0.0.1:1, , false, false",
        "127.0.0.1:1, https://127.0.0.1:1, , true, true",
        "127.0.0.1:1, http://127.0.0.1:1, same-site, true, true",
        "127.0.0.1:1, https://proxy.example, same-origin, false, false",
        "127.0.0.1:1, , none, false, false",
        "name.example, http://name.example, , false, true",
        "127.0.0.1:1, '', , true, false",
        "127.0.0.1:1, , '', true, false"
    })
    void theOriginChecksDifferOnlyForDnsNamesAndEmptyHeaders(
            String host, String origin, String site, boolean routerRefuses, boolean ownOriginRefuses) {
        Fake request = new Fake().with("Host", host).with("Origin", origin).with("Sec-Fetch-Site", site);

        assertThat(Router.isCrossOrigin(request)).isEqualTo(routerRefuses);
        assertThat(catchThrowable(() -> OwnOrigin.refuseCrossOrigin(request)) instanceof HttpProblem)
                .isEqualTo(ownOriginRefuses);
    }

    @Test
    void aQueryIsReadLikeAForm() throws IOException {
        Map<String, String> read = new HashMap<>();
        Fake request = new Fake();
        request.query = "a=b+c%2B;d=e&&%66=%C3%A9%EF%BF%BD&g&=h&i=&";

        request.send(router(OPEN, received -> {
            read.putAll(received.parameters());
            return Response.of(200, "text/plain", new byte[0]);
        }));

        assertThat(read).isEqualTo(Map.of("a", "b c+;d=e", "f", "é\uFFFD", "g", "", "", "h", "i", ""));
    }

    @Test
    void malformedAndOversizedRequestsAreRefused() throws IOException {
        for (String query : List.of(
                "group=-1",
                "group=",
                "group=2147483648",
                "group=1&group=2",
                "a=%zz",
                "a=%",
                "a=%+1",
                "a=%ff",
                "a=%C3",
                "a=%C3&b",
                "%ED%A0%80")) {
            Fake request = new Fake();
            request.query = query;
            assertThat(request.send(OPEN)).as(query).isEqualTo(400);
        }
        Fake chunked = new Fake();
        chunked.length = LIMITS.maxRequestBytes() + 1;

        assertThat(chunked.send(OPEN)).isEqualTo(413);
        chunked.broken = true;
        assertThat(chunked.send(OPEN)).isEqualTo(408);
        assertThat(new Fake().with("Content-Length", "99999999999").send(OPEN)).isEqualTo(413);
        assertThat(new Fake().with("Content-Length", "5").send(OPEN)).isEqualTo(400);
    }

    @Test
    void concurrentRequestsAndBytesAreLimitedAndReleased() throws IOException {
        AtomicReference<Router> router = new AtomicReference<>();
        AtomicInteger admitted = new AtomicInteger();
        router.set(router(OPEN, request -> {
            admitted.incrementAndGet();
            return Response.error(((Fake) request.exchange()).send(router.get()), "nested");
        }));

        for (int length : new int[] {1 << 20, 1, 1 << 20}) {
            Fake request = new Fake().with("Content-Length", "" + length);
            request.length = length;
            assertThat(request.send(router.get())).isEqualTo(503);
            assertThat(admitted.getAndSet(0)).isEqualTo(length == 1 ? 3 : 2);
        }
    }

    @Test
    void anAccessFileGrantsRightsAndItsErrorsHideTokens(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("access"),
                "# clients\n\ntoken read,write app " + TOKEN
                        + "\r\ncertificate admin CN=Night Shift\nanonymous read\n");
        AccessControl access = AccessControl.builder().file(file).build();

        assertThat(new Fake().with("Authorization", "bearer " + TOKEN).send(access))
                .isEqualTo(200);
        assertThat(new Fake().send(access)).isEqualTo(401);
        for (String bad : List.of("# empty", TOKEN, "token " + TOKEN + " app read", "token read " + TOKEN + " app")) {
            Files.writeString(file, bad);
            assertThatThrownBy(() -> AccessControl.builder().file(file))
                    .hasMessageContaining(file.toString())
                    .hasMessageNotContaining(TOKEN);
        }
    }

    @Test
    void anAccessFileLoadsAsEditorsSaveItOrIsRefusedByCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("access");
        Files.writeString(file, "\uFEFF# clés\r\ntoken write app " + TOKEN + "\r\n");
        AccessControl access = AccessControl.builder().file(file).build();

        assertThat(new Fake().with("Authorization", "Bearer " + TOKEN).send(access))
                .isEqualTo(200);
        for (String encoding : List.of("UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE", "ISO-8859-1")) {
            for (String name : encoding.startsWith("ISO") ? List.of("André") : List.of("André", "Ada")) {
                Files.writeString(file, "certificate admin CN=" + name, Charset.forName(encoding));

                assertThatThrownBy(() -> AccessControl.builder().file(file))
                        .hasMessage(file + ": the file is not UTF-8 text; save it as UTF-8");
            }
        }
    }

    @Test
    void aTokenInQuotesIsValidWithAndWithoutThem(@TempDir Path directory) throws IOException {
        for (String quoted : List.of('"' + TOKEN + '"', "'" + TOKEN + "'")) {
            AccessControl access = read(directory, "token write app " + quoted).build();

            assertThat(List.of(sendToken(TOKEN, access), sendToken(quoted, access), sendToken(quoted, TOKENS)))
                    .containsOnly(200);
            assertThat(sendToken(quoted.substring(1), access)).isEqualTo(401);
        }
    }

    @Test
    void tokensThatDifferOnlyInQuotesKeepTheirOwnRights(@TempDir Path directory) throws IOException {
        AccessControl access = read(directory, "token write app '" + TOKEN + "'")
                .token("reader", TOKEN, Set.of(Right.READ))
                .build();

        assertThat(sendToken("'" + TOKEN + "'", access)).isEqualTo(200);
        assertThat(sendToken(TOKEN, access)).isEqualTo(403);
    }

    @Test
    void aTokenWithAnUnmatchedQuoteIsValidAndItsLineIsNamed(@TempDir Path directory) throws IOException {
        for (String token : List.of('"' + TOKEN, TOKEN + "'", '"' + TOKEN + "'")) {
            try (CapturedLog log = CapturedLog.ofWarnings()) {
                AccessControl access =
                        read(directory, "token write app " + token).build();

                assertThat(sendToken(token, access)).isEqualTo(200);
                assertThat(log.containing("line 1: the token has an unmatched quote"))
                        .singleElement()
                        .asString()
                        .doesNotContain(TOKEN);
            }
        }
    }

    @Test
    void aLineThatProbablyMeansSomethingElseIsNamed(@TempDir Path directory) throws IOException {
        String lines = """
                token write app "fourteen-chars"
                certificate read billing.example # the night shift
                certificate read "CN=Night Shift"
                certificate read "shop.example"
                """;
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            AccessControl access = read(directory, lines).build();

            assertThat(sendToken("fourteen-chars", access)).isEqualTo(401);
            assertThat(log.containing(""))
                    .satisfiesExactly(
                            first -> assertThat(first)
                                    .contains("line 1: the token")
                                    .doesNotContain("fourteen"),
                            second -> assertThat(second).contains("line 2: all of"));
        }
    }

    private static AccessControl.Builder read(Path directory, String lines) throws IOException {
        return AccessControl.builder().file(Files.writeString(directory.resolve("access"), lines));
    }

    private static int sendToken(String token, AccessControl access) throws IOException {
        return new Fake().with("Authorization", "Bearer " + token).send(access);
    }

    private static Router router(AccessControl access, Route.Handler handler) {
        return new Router(
                List.of(new Route("POST", "/", Set.of(Right.WRITE), LIMITS.maxRequestBytes(), handler)),
                access,
                LIMITS);
    }

    /** A request without a socket. */
    private static final class Fake implements Exchange {
        private final Map<String, String> headers = new HashMap<>();
        private InetAddress address = InetAddress.getLoopbackAddress();
        private String query = "";
        private boolean secure;
        private boolean broken;
        private int length;
        private int status;

        Fake with(String name, String value) {
            headers.put(name, value);
            return this;
        }

        int send(AccessControl access) throws IOException {
            return send(router(access, request -> Response.of(200, "text/plain", request.body())));
        }

        int send(Router router) throws IOException {
            router.serve(this);
            return status;
        }

        @Override
        public String method() {
            return "POST";
        }

        @Override
        public String path() {
            return "/";
        }

        @Override
        public String rawQuery() {
            return query;
        }

        @Override
        public Optional<String> header(String name) {
            return Optional.ofNullable(headers.get(name));
        }

        @Override
        public InetAddress remoteAddress() {
            return address;
        }

        @Override
        public boolean isSecure() {
            return secure;
        }

        @Override
        public Optional<X509Certificate> certificate() {
            return Optional.empty();
        }

        @Override
        public InputStream body() {
            return broken ? new PipedInputStream() : new ByteArrayInputStream(new byte[length]);
        }

        @Override
        public OutputStream respond(int code, Map<String, String> fields, long bytes) {
            status = code;
            return OutputStream.nullOutputStream();
        }
    }
}
