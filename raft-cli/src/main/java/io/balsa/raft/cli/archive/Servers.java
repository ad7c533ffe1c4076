package io.balsa.raft.cli.archive;

import io.balsa.raft.Outcome;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.admin.LogPage;
import io.balsa.raft.storage.LogPosition;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The servers in {@code --cluster}. It stays with the one that served the last page. Not thread-safe. */
final class Servers implements Source, AutoCloseable {

    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration DOWNLOAD_STALL = Duration.ofMinutes(6);

    private final AdminClient pages;
    private final AdminClient backups;
    private final Path archive;
    private final List<URI> servers;
    private final Set<URI> standalone = new HashSet<>();
    private final ExecutorService downloads =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "balsa-archive-backup"));

    Servers(ClusterOptions options, Path archive) {
        this.pages = options.client(PAGE_TIMEOUT);
        this.backups = options.client(DOWNLOAD_STALL);
        this.archive = archive;
        this.servers = new ArrayList<>(options.servers());
    }

    @Override
    public LogPage after(LogPosition position, OptionalInt checksum) throws CommandFailure {
        LogPage gone = null;
        List<String> reasons = new ArrayList<>();
        boolean mayPass = false;
        for (int asked = 0; asked < servers.size(); asked++, preferAnother()) {
            URI server = servers.getFirst();
            try {
                requireStandalone(server);
                LogPage page = pages.log(server, position, checksum);
                if (page.historyId().isEmpty()) {
                    reasons.add(server + " has no history id; run 'upgrade'");
                    mayPass = true;
                } else if (page.status() == LogPage.Status.GONE) {
                    gone = page; // the servers compact at different times
                } else {
                    return page;
                }
            } catch (HttpCallException e) {
                reasons.add(e.status() == 0 ? reasonOf(e) : server + ": " + reasonOf(e)); // the former names the server
                mayPass |= !(e.isAccessDenied() || e.status() == 404 || e.status() == 409);
            }
        }
        if (gone != null) {
            return gone;
        }
        if (mayPass) {
            throw new HttpCallException(Outcome.NOT_APPLIED, String.join("; ", reasons));
        }
        throw new CommandFailure("no server can be archived: " + String.join("; ", reasons));
    }

    private void requireStandalone(URI server) throws CommandFailure {
        if (!standalone.contains(server)
                && ClusterOptions.hostReport(pages, server).isPresent()) {
            throw new CommandFailure(
                    server + " is a multi-group host, which cannot be archived; use 'backup --all-groups'");
        }
        standalone.add(server);
    }

    private static String reasonOf(HttpCallException failure) {
        if (failure.status() == 404) {
            return "it does not serve /admin/log, which needs the admin routes";
        }
        return failure.getMessage() + (failure.isAccessDenied() ? " (an archive needs the ADMIN right)" : "");
    }

    @Override
    public void preferAnother() {
        Collections.rotate(servers, -1);
    }

    @Override
    public CompletableFuture<?> download(Generation draft) {
        List<URI> candidates = List.copyOf(servers);
        Path file = archive.resolve(draft.name()).resolve(Generation.BACKUP);
        return CompletableFuture.runAsync(() -> downloadFromAny(candidates, file), downloads);
    }

    private void downloadFromAny(List<URI> candidates, Path file) {
        List<String> reasons = new ArrayList<>();
        for (URI server : candidates) {
            try {
                backups.backup(server, file, ReadPolicy.LINEARIZABLE, (_, _) -> {});
                return;
            } catch (HttpCallException e) {
                reasons.add(server + ": " + e.getMessage());
            }
        }
        throw new HttpCallException(Outcome.NOT_APPLIED, String.join("; ", reasons));
    }

    @Override
    public void close() {
        downloads.shutdownNow();
    }
}
