package io.balsa.raft.drills.coordination;

import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.examples.kvstore.demo.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Three server and three client processes, with a relay on every link between them.
 *
 * <p>Clients discover the servers' addresses, so seeds alone cannot keep them on their relays. The servers therefore advertise
 * {@code localhost}, which each client resolves to a loopback address of its own. Its relays listen there, on the servers' ports.
 */
final class ContendedCluster {

    private static final int SIZE = 3;

    private final List<ContenderProcess> servers = new ArrayList<>();
    private final List<ContenderProcess> clients = new ArrayList<>();
    private final List<Relay> relays = new ArrayList<>();
    private final List<Integer> endpointPorts = FreePorts.take(SIZE);
    private final Path directory;
    private final FencedResource resource;

    ContendedCluster(Path directory, FencedResource resource) throws IOException {
        this.directory = directory;
        this.resource = resource;
    }

    void start() throws IOException {
        addServers();
        for (int id = 1; id <= SIZE; id++) {
            addClient(id);
        }
        for (ContenderProcess process : all()) {
            process.start();
        }
    }

    private void addServers() throws IOException {
        List<String> peers = urls("127.0.0.1", FreePorts.take(SIZE));
        List<List<Relay>> links =
                Stream.<List<Relay>>generate(ArrayList::new).limit(SIZE).toList();
        for (int from = 0; from < SIZE; from++) {
            List<String> routes = new ArrayList<>(peers);
            for (int to = 0; to < SIZE; to++) {
                if (to != from) {
                    Relay relay = new Relay(URI.create(peers.get(to)));
                    relays.add(relay);
                    links.get(from).add(relay);
                    links.get(to).add(relay);
                    routes.set(to, relay.address().toString());
                }
            }
            String name = "server-" + (from + 1);
            servers.add(process(
                    name,
                    "127.0.0.1",
                    "server",
                    Integer.toString(from + 1),
                    directory.resolve(name).toString(),
                    endpointPorts.get(from).toString(),
                    String.join(",", peers),
                    String.join(",", routes)));
        }
        for (int server = 0; server < SIZE; server++) {
            servers.get(server).links().addAll(links.get(server));
        }
    }

    private void addClient(int id) throws IOException {
        String localhost = "127.0.0." + (10 + id);
        ContenderProcess client = process(
                "client-" + id,
                localhost,
                "client",
                Integer.toString(id),
                String.join(",", urls("localhost", endpointPorts)));
        clients.add(client);
        for (int server = 0; server < SIZE; server++) {
            Relay relay = new Relay(
                    new InetSocketAddress(InetAddress.getByName(localhost), endpointPorts.get(server)),
                    URI.create(endpoints().get(server)));
            relays.add(relay);
            client.links().add(relay);
            servers.get(server).links().add(relay);
        }
    }

    private ContenderProcess process(String name, String localhost, String... arguments) throws IOException {
        Path hosts = Files.writeString(directory.resolve(name + ".hosts"), localhost + " localhost\n");
        return new ContenderProcess(directory, name, hosts, resource, arguments);
    }

    private static List<String> urls(String host, List<Integer> ports) {
        return ports.stream().map(port -> "http://" + host + ":" + port).toList();
    }

    /** The endpoints' own addresses, which bypass the relays. */
    List<String> endpoints() {
        return urls("127.0.0.1", endpointPorts);
    }

    List<ContenderProcess> servers() {
        return servers;
    }

    List<ContenderProcess> clients() {
        return clients;
    }

    List<ContenderProcess> all() {
        return Stream.concat(servers.stream(), clients.stream()).toList();
    }

    /** The server that led the latest term. */
    ContenderProcess leader() {
        return servers.stream()
                .max(Comparator.comparingLong(ContenderProcess::lastTermLed))
                .orElseThrow();
    }

    void stop() throws IOException {
        for (ContenderProcess process : all()) {
            process.kill();
        }
        for (Relay relay : relays) {
            relay.close();
        }
    }
}
