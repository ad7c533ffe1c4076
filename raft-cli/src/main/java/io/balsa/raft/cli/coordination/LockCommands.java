package io.balsa.raft.cli.coordination;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.inspect.Inspector;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa lock}: lists locks. */
@Command(
        name = "lock",
        description = "Lists the locks of a coordination group.",
        subcommands = LockCommands.ListLocks.class)
public final class LockCommands {

    private LockCommands() {}

    @Command(name = "list", description = "Lists each lock's holder, and then its waiters in order.")
    static final class ListLocks extends CoordinationCommand {

        record Row(String lock, String role, long token, String lease, String value) {}

        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only the locks whose names start with this.")
        private String prefix = "";

        @Override
        void run(Coordinator coordinator, Inspector inspector) {
            printHeader("lock", "role", "token", "lease", "value");
            inspector.requests(prefix, request -> {
                String role = request.holds() ? "holder" : "waiter";
                Row row =
                        new Row(request.lock(), role, request.token(), Long.toString(request.lease()), request.value());
                print(row, row.lock(), row.role(), row.token(), row.lease(), row.value());
            });
        }
    }
}
