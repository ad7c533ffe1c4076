package io.balsa.raft.explore;

import io.balsa.raft.storage.EntryRun;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the state of a {@link DiskNode} by reflection. Unlike {@link CanonicalText}, it includes seats and memberships, and omits all
 * times, heartbeat rounds and Ready numbers. {@link DiskGraph#confirmMerges} checks that the omitted fields have no effect.
 */
final class Fingerprint {

    private static final Pattern OMITTED = Pattern.compile(String.join(
            "|",
            ".*(Nanos|[rR]ound|ReadyNumber)|.*\\.cached.*",
            "RaftCore.(settings|random|announcements|invariants|disk|leaderMessages)",
            "RaftLog.recent|GroupLog.storage|Evidence.(store|survivor)",
            "Leader.(lease|quota|quorumMembershipIndex)|Candidate.wait",
            "ElectionTimer.(hasCampaigned|defeats|expedited|missingVoters)",
            "Progress.(inquiries|heardSinceLinkLoss|sentCommitIndex)"));

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return CanonicalText.fieldsOf(type).stream()
                    .filter(field -> !OMITTED.matcher(type.getSimpleName() + "." + field.getName())
                            .matches())
                    .toList();
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(64));
    private long hash;

    private Fingerprint() {}

    static long of(Object value) {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(value);
        return fingerprint.hash;
    }

    private void mix(long number) {
        hash = Hashing.of(hash ^ number);
    }

    private void add(@Nullable Object value) {
        if (value instanceof Number number) {
            mix(number.longValue());
        } else if (value == null || value instanceof Boolean || value instanceof String || value instanceof Enum<?>) {
            mix(Hashing.of(String.valueOf(value)));
        } else if (value instanceof byte[] bytes) {
            mix(Hashing.of(new String(bytes, StandardCharsets.ISO_8859_1)));
        } else if (value instanceof Optional<?> optional) {
            add(optional.isPresent() ? optional.get() : null);
        } else if (value instanceof EntryRun run) {
            add(run.entries());
        } else if (value instanceof Collection<?> collection) {
            mix(collection.size());
            collection.forEach(this::add);
        } else if (value instanceof Map<?, ?> map) {
            add(map.keySet());
            add(map.values());
        } else if (value instanceof Record || seen.add(value)) {
            mix(value.getClass().getName().hashCode());
            for (Field field : FIELDS.get(value.getClass())) {
                try {
                    add(field.get(value));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("cannot read " + field, e);
                }
            }
        }
    }
}
