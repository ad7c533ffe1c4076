package io.balsa.raft.server;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Relays TCP connections to a loopback port. While it is cut, it holds all bytes back, as a partition does. */
final class Link implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final BooleanSupplier isCut;
    private final AtomicBoolean losesReply = new AtomicBoolean();

    Link(int target, BooleanSupplier isCut) throws IOException {
        this.isCut = isCut;
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                relayOne(target);
            }
        });
    }

    /** Closes the next connection on which the target sends anything. */
    void loseNextReply() {
        losesReply.set(true);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void relayOne(int target) {
        try {
            Socket near = listener.accept();

            Thread.startVirtualThread(() -> {
                try (near;
                        Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
                    Thread.startVirtualThread(() -> copy(far, near, losesReply));
                    copy(near, far, new AtomicBoolean());
                } catch (IOException _) {
                    // The target is down, which the closed connection reports.
                }
            });
        } catch (IOException _) {
            // The link is closed.
        }
    }

    private void copy(Socket from, Socket to, AtomicBoolean loses) {
        byte[] buffer = new byte[16_384];
        try (to) {
            for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
                if (isCut.getAsBoolean()) {
                    await().forever().pollInSameThread().until(() -> !isCut.getAsBoolean() || listener.isClosed());
                }
                if (count > 0 && loses.getAndSet(false)) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException _) {
            // Either end has closed.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
