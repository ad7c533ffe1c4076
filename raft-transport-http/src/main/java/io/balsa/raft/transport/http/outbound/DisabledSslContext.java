package io.balsa.raft.transport.http.outbound;

import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * For a client that speaks plain HTTP only. One that is given no context makes the JDK's own, whether it needs it or not: more
 * than a hundred certificates are read for that and all of TLS is loaded, which takes much longer than all else in the client.
 */
final class DisabledSslContext extends SSLContext {

    DisabledSslContext() {
        super(new DisabledSpi(), null, "none");
    }

    private static final class DisabledSpi extends SSLContextSpi {

        private static IllegalStateException unsupported() {
            return new IllegalStateException("this client has no TLS");
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] authorities, SecureRandom random) {
            throw unsupported();
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw unsupported();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw unsupported();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            throw unsupported();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            throw unsupported();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            throw unsupported();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            throw unsupported();
        }

        /** Whoever looks what it can do finds nothing. */
        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return new SSLParameters(new String[0], new String[0]);
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return engineGetDefaultSSLParameters();
        }
    }
}
