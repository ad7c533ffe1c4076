package io.balsa.raft.examples.tutorial;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Page;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.List;
import java.util.Objects;

/** Keeps users with unique email addresses, and their badges. A query returns a page of a team. */
final class Users extends TypedStateMachine<Users.Change, String, Users.Listing, Users.Found> {

    record User(String email, String team, int age, List<String> skills) {}

    sealed interface Change {}

    record Register(long id, User user) implements Change {}

    /** Gives a badge to the next 100 users of a team. Its result is the next cursor, or empty at the end. */
    record Award(String team, String badge, String cursor) implements Change {}

    record Listing(String team, String cursor) {}

    record Found(List<User> users, String cursor, boolean hasMore) {}

    static final Protocol<Change, String, Listing, Found> PROTOCOL =
            JacksonCodec.protocol(Change.class, String.class, Listing.class, Found.class);

    final StateTable<Long, User> users = declareTable("users", Codec.int64(), JacksonCodec.canonical(User.class));
    final TableIndex<Long, User> byEmail = users.index("by-email", (id, user) -> Key.of(user.email()));
    final TableIndex<Long, User> byTeam = users.index("by-team", (id, user) -> Key.of(user.team(), user.age()));
    final TableIndex<Long, User> bySkill = users.multiIndex(
            "by-skill", (id, user) -> user.skills().stream().map(Key::of).toList());

    final StateTable<Key, String> badges = declareTable("badges", Key.codec(), Codec.utf8());

    Users() {
        super(PROTOCOL);
    }

    @Override
    protected void check(Change change) {
        if (change instanceof Award award) {
            byTeam.checkCursor(award.cursor());
        } else if (change instanceof Register register) {
            Objects.requireNonNull(register.user().skills(), "skills");
        }
    }

    @Override
    protected String execute(Change change) {
        return change instanceof Register register ? register(register.id(), register.user()) : award((Award) change);
    }

    private String register(long id, User user) {
        if (!byEmail.with(user.email()).isEmpty()) {
            throw new CommandFailedException(1, "the address is taken", null);
        }
        users.put(id, user);
        return "";
    }

    private String award(Award award) {
        Page<Long, User> page = byTeam.with(award.team()).page(award.cursor(), 100);
        page.rows().forEach(row -> badges.put(Key.of(row.getKey(), award.badge()), ""));
        return page.hasMore() ? page.cursor() : "";
    }

    List<String> badgesOf(long id) {
        return badges.with(id).keys().map(key -> key.text(1)).toList();
    }

    List<Long> adultsOf(String team) {
        return byTeam.with(team).atLeast(18).keys().toList();
    }

    @Override
    protected Found read(Listing query) {
        Page<Long, User> page = byTeam.with(query.team()).page(query.cursor(), 100);
        return new Found(page.values(), page.cursor(), page.hasMore());
    }
}
