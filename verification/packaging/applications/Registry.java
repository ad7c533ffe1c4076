import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;
import java.time.Duration;

final class Registry {
    public static void main(String[] args) {
        int id = Integer.parseInt(args[0]);
        RaftNode.Builder builder = RaftNode.builder().cluster("registry").id(id)
                .stateMachine(new CoordinationStateMachine())
                .storage(FileStorage.open(Path.of("data-" + id)))
                .transport(HttpTransport.builder().listen(args[id]).build())
                .config(RaftConfig.builder().forwardProposals(true).build());
        for (int member = 1; member < args.length; member++) {
            builder.member(member, "http://" + args[member]);
        }
        try (RaftNode node = builder.build(); Coordinator coordinator = Coordinator.of(node)) {
            node.start();
            coordinator.register("services/api/" + id, args[id], Duration.ofSeconds(10));
            coordinator.follow("services/api/", System.out::println);
            node.terminated().join();
        }
    }
}
