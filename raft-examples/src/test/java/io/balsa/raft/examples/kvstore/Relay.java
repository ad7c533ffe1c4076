package io.balsa.raft.examples.kvstore;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP relay in front of a server, which can simulate a partition. While the relay is cut, its connections stay open
 * but no data passes, as on a network that drops every packet.
 */
public final class Relay implements AutoCloseable {

    private static final int BUFFER_BYTES = 64 << 10;

    private final URI target;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition healed = lock.newCondition();
    private boolean cut;

    /** Listens on a free port. The target server need not be running yet. */
    public Relay(URI target) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target);
    }

    /** Listens on a given address, instead of a free port. */
    public Relay(InetSocketAddress listen, URI target) throws IOException {
        this.target = target;
        listener = new ServerSocket(listen.getPort(), 50, listen.getAddress());
        start(this::accept);
    }

    public URI address() {
        return URI.create("http://" + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort());
    }

    public void cut() {
        set(true);
    }

    public void heal() {
        set(false);
    }

    private void set(boolean isCut) {
        lock.lock();
        try {
            cut = isCut;
            healed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void awaitHealed() {
        lock.lock();
        try {
            while (cut) {
                healed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    private void accept() throws IOException {
        while (true) {
            Socket from = listener.accept();
            sockets.add(from);
            start(() -> connect(from));
        }
    }

    private void connect(Socket from) throws IOException {
        awaitHealed();
        try {
            Socket to = new Socket(target.getHost(), target.getPort());
            sockets.add(to);
            from.setTcpNoDelay(true);
            to.setTcpNoDelay(true);
            start(() -> copy(from, to));
            copy(to, from);
        } catch (IOException e) {
            from.close(); // the target is not listening
        }
    }

    private void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                awaitHealed();
                out.write(buffer, 0, count);
            }
            awaitHealed(); // a partition also delays the end of the stream
        } finally {
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // the connection has ended
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        heal();
    }
}
