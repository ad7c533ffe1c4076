package io.balsa.raft.transport.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP proxy that can block the connections that carry large frames, like a path that drops full-sized packets. */
final class NarrowLink implements AutoCloseable {

    private static final int PIECE_BYTES = 4096;

    private volatile CountDownLatch opened = new CountDownLatch(0);

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    NarrowLink(int targetPort) throws IOException {
        threads.execute(() -> accept(targetPort));
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void block() {
        opened = new CountDownLatch(1);
    }

    void open() {
        opened.countDown();
    }

    private void accept(int targetPort) {
        try {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                sockets.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.add(server);
                threads.execute(() -> pump(client, server));
                threads.execute(() -> pump(server, client));
            }
        } catch (IOException e) { // closed
        }
    }

    private void pump(Socket from, Socket to) {
        byte[] piece = new byte[PIECE_BYTES];
        try (to) {
            to.setTcpNoDelay(true);
            for (int count = from.getInputStream().read(piece);
                    count > 0;
                    count = from.getInputStream().read(piece)) {
                if (count == PIECE_BYTES) {
                    opened.await();
                }
                to.getOutputStream().write(piece, 0, count);
            }
        } catch (IOException | InterruptedException e) { // closed
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
