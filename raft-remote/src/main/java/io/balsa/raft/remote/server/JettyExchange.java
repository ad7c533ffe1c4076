package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.routing.Router;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/** An {@link Exchange} of the endpoint's own server. */
record JettyExchange(Request request, Response response) implements Exchange {

    @Override
    public String method() {
        return request.getMethod();
    }

    @Override
    public String path() {
        HttpURI uri = request.getHttpURI(); // an ambiguous path stays undecoded, so that it cannot pass for another
        return Objects.requireNonNullElse(uri.isAmbiguous() ? uri.getPath() : uri.getDecodedPath(), "/");
    }

    @Override
    public String rawQuery() {
        return Objects.requireNonNullElse(request.getHttpURI().getQuery(), "");
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(request.getHeaders().get(name));
    }

    @Override
    public InetAddress remoteAddress() {
        return ((InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress()).getAddress();
    }

    @Override
    public boolean isSecure() {
        return tls().isPresent(); // not the request's scheme, which the client chooses
    }

    @Override
    public Optional<X509Certificate> certificate() {
        return tls().map(EndPoint.SslSessionData::peerCertificates)
                .flatMap(chain -> Arrays.stream(chain).findFirst());
    }

    private Optional<EndPoint.SslSessionData> tls() {
        return Optional.ofNullable(
                request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData());
    }

    @Override
    public InputStream body() {
        return Content.Source.asInputStream(request);
    }

    @Override
    public OutputStream respond(int status, Map<String, String> headers, long length) {
        response.setStatus(status);
        headers.forEach(response.getHeaders()::put);
        if (length >= 0) {
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, length);
        }
        // The router reads the rest of a refused upload, which is impossible after consumeAvailable.
        boolean isRefusedUpload = headers.containsKey(Router.REFUSED) && request.getLength() > 0;
        if (!isRefusedUpload && !request.consumeAvailable()) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        return Content.Sink.asOutputStream(response);
    }
}
