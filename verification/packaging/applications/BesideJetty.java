import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import org.eclipse.jetty.server.Server;

/** An application that runs its own Jetty and Balsa. */
public final class BesideJetty {

    public static void main(String[] args) throws Exception {
        Server server = new Server(new InetSocketAddress("127.0.0.1", 0));
        server.start();
        try {
            Service.main(args);
            HttpURLConnection request = (HttpURLConnection) server.getURI().toURL().openConnection();
            Service.expect(404, request.getResponseCode());
            Service.expect(true, request.getHeaderField("Server").startsWith("Jetty(11."));
        } finally {
            server.stop();
        }
    }
}
