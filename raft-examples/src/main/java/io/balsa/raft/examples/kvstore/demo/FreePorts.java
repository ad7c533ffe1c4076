package io.balsa.raft.examples.kvstore.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Finds free loopback ports for child processes. */
public final class FreePorts {

    private FreePorts() {}

    /**
     * Returns {@code count} free ports. For about a minute, Linux gives them only to programs that ask for them by
     * number. On other systems, another program may take one first.
     */
    public static List<Integer> take(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                sockets.add(socket);
                ports.add(socket.getLocalPort());
                leaveConnection(socket);
            }
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
        return ports;
    }

    /** Leaves a connection in TIME_WAIT on the port, so that Linux does not assign the port to a bind to port 0. */
    private static void leaveConnection(ServerSocket socket) throws IOException {
        try (Socket client = new Socket(Proxy.NO_PROXY)) {
            client.connect(socket.getLocalSocketAddress());
            socket.accept().close();
            int end = client.getInputStream().read(); // the side that closes first enters TIME_WAIT
            assert end == -1 : "nothing was sent";
        }
    }
}
