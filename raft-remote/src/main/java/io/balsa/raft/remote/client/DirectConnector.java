package io.balsa.raft.remote.client;

import io.balsa.raft.remote.io.StagingEndPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reads small responses on Jetty's selector thread. By default Jetty wakes a second thread to go on selecting, and wakes it again after the
 * response. TLS handshakes and large responses still take that way, because they would delay the other connections, and with them the
 * renewal of a lease.
 */
final class DirectConnector extends ClientConnector {

    /** The selector thread leaves a connection once it has read this much from it without a pause. */
    private static final int MAX_DIRECT_BYTES = 32 << 10;

    @Override
    protected EndPoint newEndPoint(SelectableChannel channel, ManagedSelector selector, SelectionKey key) {
        return new DirectEndPoint((SocketChannel) channel, selector, key, getScheduler());
    }

    private static final class DirectEndPoint extends StagingEndPoint implements SslHandshakeListener {

        private volatile boolean isEstablished;
        private volatile boolean isDirect; // whether the selector thread ran the last task
        private volatile int directBytes; // read by that task

        DirectEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
            super(channel, selector, key, scheduler);
        }

        @Override
        public void setConnection(Connection connection) {
            super.setConnection(connection);
            if (connection instanceof SslConnection tls) {
                tls.addHandshakeListener(this);
            } else {
                isEstablished = true;
            }
        }

        @Override
        public void handshakeSucceeded(Event event) {
            isEstablished = true;
        }

        @Override
        public @Nullable Runnable onSelected() {
            Runnable task = super.onSelected();
            isDirect = isEstablished && directBytes < MAX_DIRECT_BYTES;
            directBytes = 0;
            return task != null && isDirect ? Invocable.from(Invocable.InvocationType.NON_BLOCKING, task) : task;
        }

        /** After a read of no bytes, the connection waits to be selected again. */
        @Override
        public int fill(ByteBuffer buffer) throws IOException {
            if (!isDirect) {
                return super.fill(buffer);
            }
            int before = directBytes;
            int count = before < MAX_DIRECT_BYTES ? super.fill(buffer) : 0;
            directBytes = before + Math.max(0, count);
            return count;
        }
    }
}
