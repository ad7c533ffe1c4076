package io.balsa.raft.remote.routing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.balsa.raft.remote.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/** An {@link Exchange} of the JDK's HTTP server. The mount point is the path of its context. */
public record JdkExchange(HttpExchange exchange) implements Exchange {

    @Override
    public String method() {
        return exchange.getRequestMethod();
    }

    @Override
    public String path() {
        return pathBelow(exchange.getHttpContext().getPath(), exchange.getRequestURI());
    }

    /** The server passes a context only the requests whose decoded path starts with its mount point. */
    static String pathBelow(String mountPoint, URI uri) {
        // The JDK reads the start of "//x/admin" as a host name, but a proxy in front reads it as a path.
        String target = uri.toString();
        if (target.startsWith("//")) {
            return target.split("\\?", 2)[0];
        }
        String below = uri.getPath().substring(mountPoint.length());
        return below.startsWith("/") ? below : "/" + below;
    }

    @Override
    public String rawQuery() {
        return Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(name));
    }

    @Override
    public InetAddress remoteAddress() {
        return exchange.getRemoteAddress().getAddress();
    }

    @Override
    public boolean isSecure() {
        return exchange instanceof HttpsExchange;
    }

    @Override
    public Optional<X509Certificate> certificate() {
        try {
            return exchange instanceof HttpsExchange secure
                    ? Optional.of((X509Certificate) secure.getSSLSession().getPeerCertificates()[0])
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    @Override
    public InputStream body() {
        return exchange.getRequestBody();
    }

    @Override
    public OutputStream respond(int status, Map<String, String> headers, long length) throws IOException {
        headers.forEach(exchange.getResponseHeaders()::set);
        // To this server, -1 means no body and 0 means an unknown length.
        exchange.sendResponseHeaders(status, length == 0 || method().equals("HEAD") ? -1 : Math.max(length, 0));
        return exchange.getResponseBody();
    }
}
