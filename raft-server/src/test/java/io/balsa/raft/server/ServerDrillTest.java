package io.balsa.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.server.Bank.Add;
import io.balsa.raft.server.Bank.Balance;
import io.balsa.raft.server.Bank.Tick;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Holds the leader's job and {@code permit} to their promises on three processes, through kills, a partition and SIGTERM. */
@Tag("soak")
@Timeout(600)
class ServerDrillTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    private final List<Integer> ports = Ports.free(6);
    private final List<Link> links = new ArrayList<>();
    private final Map<Integer, ChildProcess> servers = new TreeMap<>();
    private volatile int isolated;

    ServerDrillTest() throws IOException {}

    /** A server whose job ticks. After its interrupt, the job waits for the next leader and ticks once more. */
    static final class Server {

        public static void main(String[] args) throws IOException {
            try (var server = new RaftServer(Path.of(args[0]), Long.parseLong(args[1]))) {
                Bank.permit(server);
                RaftNode node = server.start(new Bank());
                Bank.PROTOCOL.whileLeading(node, (bank, term) -> {
                    try {
                        bank.call(new Tick(term));
                        IO.println("Leads " + term);
                        bank.ask(new Balance("nobody"), balance -> balance > 0);
                    } catch (InterruptedException _) {
                        IO.println("Interrupted " + term);
                        await().forever()
                                .until(() -> node.status().term() > term
                                        && node.health().ready());
                        try {
                            bank.call(new Tick(term));
                        } catch (ProposalRefusedException e) {
                            IO.println("Fenced " + term + " " + e.reason());
                        }
                    }
                });
                node.terminated().join();
            }
        }

        private Server() {}
    }

    @AfterEach
    void stopAll() throws IOException {
        servers.values().forEach(ChildProcess::close);
        for (Link link : links) {
            link.close();
        }
    }

    @Test
    void jobIsFencedAndSessionsStayPrivate() throws Exception {
        Files.writeString(folder.resolve("access.txt"), OneServer.ACCESS);
        for (int id = 1; id <= 3; id++) {
            writeSettings(id);
            start(id);
        }
        String[] seeds =
                ports.subList(3, 6).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
        try (RaftClient ada = OneServer.client("ada", seeds);
                RaftClient bob = OneServer.client("bob", seeds);
                RaftClient auditor = OneServer.client("auditor", seeds)) {
            RaftSession own = RaftSession.open(ada.group(0).sessions()).join();
            List<String> faults = List.of("kill", "partition", "kill", "terminate", "partition");
            Map.Entry<Long, Integer> leader = leaderAfter(0);
            for (String fault : faults) {
                own.propose(PermitTest.add("ada")).join();
                leader = survive(fault, leader.getValue(), leader.getKey());

                PermitTest.assertCannotUse(bob, own.id());
                PermitTest.assertForbidden(() -> bob.typed(Bank.PROTOCOL).call(new Add("ada", 1)));
                PermitTest.assertForbidden(() -> bob.typed(Bank.PROTOCOL).ask(new Balance("ada")));
            }
            own.propose(PermitTest.add("ada")).join();

            var audit = auditor.typed(Bank.PROTOCOL);
            assertThat(audit.ask(new Balance("ada"))).isEqualTo(faults.size() + 1);
            assertThat(audit.ask(new Balance("bob"))).isZero();
            assertThat(audit.ask(new Balance(Bank.STALE_TICKS))).isZero();
        }
    }

    private Map.Entry<Long, Integer> survive(String fault, int id, long term) throws IOException {
        ChildProcess server = servers.get(id);
        switch (fault) {
            case "kill" -> server.kill();
            case "terminate" -> server.terminate();
            default -> isolated = id;
        }
        Map.Entry<Long, Integer> next = leaderAfter(term);
        if (!fault.equals("kill")) {
            await().atMost(PATIENCE).until(() -> server.output().contains("Interrupted " + term));
        }
        if (fault.equals("partition")) {
            isolated = 0;
            await().atMost(PATIENCE).until(() -> server.output().contains("Fenced " + term + " WRONG_TERM"));
        } else {
            assertThat(server.exitCode()).isEqualTo(fault.equals("kill") ? ChildProcess.KILLED : 143);
            start(id);
        }
        return next;
    }

    /** The latest term whose job has ticked, with its server, once that term is above this one. */
    private Map.Entry<Long, Integer> leaderAfter(long term) {
        TreeMap<Long, Integer> leaders = new TreeMap<>(Map.of(0L, 0));
        await().atMost(PATIENCE).pollInSameThread().until(() -> {
            servers.forEach((id, server) -> server.output()
                    .lines()
                    .filter(line -> line.startsWith("Leads "))
                    .forEach(line -> leaders.put(Long.parseLong(line.substring("Leads ".length())), id)));
            return leaders.lastKey() > term;
        });
        return leaders.lastEntry();
    }

    private void writeSettings(int id) throws IOException {
        StringBuilder settings = new StringBuilder("""
                balsa.cluster=bank
                balsa.node.data=data-{id}
                balsa.node.automatic-bootstrap=true
                balsa.endpoint.access-file=access.txt
                """);
        settings.append("balsa.endpoint.listen=127.0.0.1:" + ports.get(id + 2) + "\n");
        for (int peer = 1; peer <= 3; peer++) {
            settings.append("balsa.node.members." + peer + "=127.0.0.1:" + ports.get(peer - 1) + "\n");
            if (peer != id) {
                List<Integer> ends = List.of(id, peer);
                links.add(new Link(ports.get(peer - 1), () -> ends.contains(isolated)));
                settings.append("balsa.node.address-overrides." + peer + "=127.0.0.1:"
                        + links.getLast().port() + "\n");
            }
        }
        Files.writeString(folder.resolve(id + ".properties"), settings);
    }

    private void start(int id) throws IOException {
        servers.put(
                id,
                Launcher.java()
                        .mainClass(Server.class, id + ".properties", Integer.toString(id))
                        .workingDirectory(folder)
                        .start(folder));
    }
}
