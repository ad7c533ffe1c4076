package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Commands on both sides of each rule of the shortcut. */
@SuppressWarnings("ArrayRecordComponent") // applications declare them
final class ShortcutTypes {

    private ShortcutTypes() {}

    sealed interface Any {}

    /** The shortcut takes their usual values. */
    sealed interface Plain extends Any {}

    /** The shortcut takes none of their values. */
    sealed interface Special extends Any {}

    sealed interface Small extends Plain {}

    enum Colour {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    enum Size {
        @JsonProperty("s")
        SMALL,
        @JsonProperty("LARGE")
        SLIM,
        LARGE
    }

    record Box<T>(T item) {}

    record Id(String text) {
        static Id valueOf(String text) {
            return new Id("of " + text);
        }
    }

    /** Its constructor changes what its {@code equals} ignores. */
    record Entity(int id, int version) {
        Entity {
            version /= 2;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entity entity && entity.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    record Empty() implements Small {}

    record One(long n) implements Small {}

    record Scalars(long z, int a, boolean isOn, String getName, Long URL, Colour xCoord) implements Plain {}

    record Narrow(short s, byte b, char c, float f, Size size, DayOfWeek day) implements Plain {}

    record Numbers(double d, BigDecimal money, BigInteger big, UUID id) implements Plain {}

    record Blob(byte[] data, List<byte[]> parts) implements Plain {}

    record Local(Instant at, LocalDate day, LocalTime time, LocalDateTime both) implements Plain {}

    record Zoned(OffsetDateTime offset, ZonedDateTime zoned, OffsetTime time, Date date) implements Plain {}

    record Spans(Duration duration, Period period, Year year, YearMonth month, MonthDay day) implements Plain {}

    record Optionals(Optional<String> a, Optional<List<Long>> ab, int n, Optional<Id> c) implements Plain {}

    record Counts(OptionalInt i, OptionalLong l, OptionalDouble d, List<Optional<String>> all) implements Plain {}

    record Lists(List<List<String>> rows, Collection<Small> any, ArrayList<Colour> exact, Empty empty)
            implements Plain {}

    record Sets(Set<String> names, Set<Small> small, TreeSet<Long> sorted, LinkedHashSet<Id> linked) implements Plain {}

    record Entities(Set<Entity> entities, Set<Colour> colours) implements Plain {}

    record Maps(Map<String, Id> byName, TreeMap<Long, String> sorted) implements Plain {}

    record Keys(HashMap<UUID, Integer> byId, Map<Integer, List<Small>> byNumber) implements Plain {}

    record Generic(Box<Small> box, Optional<Small> small, Box<List<Small>> list, Box<Optional<Long>> n)
            implements Plain {}

    record Boxes(List<Box<Small>> list, Optional<Box<Small>> optional, Map<String, Box<Small>> map) implements Plain {}

    record Wrapped(Optional<List<Small>> list, List<Optional<Small>> each, List<Set<Small>> sets) implements Plain {}

    record Wild(List<? extends Small> small, Box<? extends Empty> box) implements Plain {}

    @JsonTypeName("old name")
    record Renamed(
            @JsonProperty("z\"é") int first,
            String second,
            @JsonProperty("a") Optional<Id> third) implements Plain {}

    record Trims(String text, List<Long> list) implements Plain {
        Trims {
            text = text.trim();
            list = List.copyOf(list);
            if (text.length() == 3) {
                throw new IllegalArgumentException("three characters");
            }
        }
    }

    record Doubles(int n) implements Plain {
        Doubles {
            n *= 2;
        }
    }

    record Mutates(List<Long> list, byte[] data) implements Plain {
        Mutates {
            Collections.reverse(list);
            if (data.length > 2) {
                data[0]++;
            }
        }
    }

    record Orders(Map<String, Long> map, String first) implements Plain {
        Orders {
            first = map.isEmpty() ? "" : map.keySet().iterator().next();
        }
    }

    /** Only the first construction gives the map a setting. */
    record Configures(Map<String, Long> map, int mode) implements Plain {
        Configures {
            Map<String, Long> configured =
                    mode < 0 ? new TreeMap<>(Comparator.reverseOrder()) : new LinkedHashMap<>(4, 1, mode > 0);
            configured.putAll(map);
            map = configured;
            mode = 0;
        }
    }

    record Views(Set<Small> set) implements Plain {
        Views {
            if (set.size() == 1) {
                set = new HashMap<>(Map.of(set.iterator().next(), 0)).keySet();
            }
        }
    }

    record Masks(String text) implements Plain {
        @Override
        public String text() {
            return text + "*";
        }
    }

    record Bean(int n) implements Plain {
        Bean() {
            this(1);
        }

        Bean(String text) {
            this(text.length());
        }

        public int getN() {
            return 7;
        }
    }

    record Ignores(int n, @JsonIgnore String text) implements Special {}

    record Requires(@JsonProperty(required = true) Optional<String> text) implements Special {}

    record Formats(@JsonFormat(pattern = "yyyy") LocalDate day) implements Special {}

    record Batch(List<Any> all) implements Special {}

    record Untyped(Object any) implements Special {}

    record Twice(Optional<Optional<String>> text) implements Special {}

    record RecordKeys(Map<Id, String> map) implements Special {}

    record Iterates(List<Long> list) implements Special, Iterable<Long> {
        @Override
        public Iterator<Long> iterator() {
            return list.iterator();
        }
    }

    enum Signal implements Special {
        STOP
    }
}
