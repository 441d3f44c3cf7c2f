package io.althing.compatibility.tasks.serial;

import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/// Classes that use each feature of Java that matters to a serialiser. Records are missing, because
/// Ray cannot read them.
@SuppressWarnings({"serial", "unused"}) // The fields hold any value, and are read by reflection.
final class SampleClasses {
    private SampleClasses() {}

    static class Node implements Serializable {
        Object left = "initial";
        Object right;

        Node holding(Object part) {
            left = part;
            return this;
        }

        /// Uses its outer object, so that the compiler keeps the reference to it.
        final class Inner implements Serializable {
            Object part() {
                return left;
            }
        }
    }

    static final class Transients extends Node {
        transient int number = 5;
        final transient List<String> cache = new ArrayList<>();
    }

    static final class WithoutDefaultConstructor extends Node {
        transient int number = 5;
        final long wide;
        final char letter;
        final float fraction;

        WithoutDefaultConstructor(int value) {
            wide = (long) value << 40;
            letter = (char) value;
            fraction = value / 3f;
        }
    }

    static final class WithForbiddenConstructor extends Node {
        private WithForbiddenConstructor() {
            throw new UnsupportedOperationException();
        }

        WithForbiddenConstructor(Object part) {
            left = part;
        }
    }

    static final class Shadowing extends Node {
        @SuppressWarnings("HidingField") // Both fields must arrive.
        Object left = "of the subclass";
    }

    static class NotSerializable {
        int inherited = 1;
        transient int inheritedTransient = 2;
    }

    static class Heir extends NotSerializable implements Serializable {
        transient int number = 5;

        Heir() {
            inheritedTransient = 3;
        }

        Heir inheriting(int value) {
            inherited = value;
            return this;
        }
    }

    static final class HookedHeir extends Heir {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
        }
    }

    static final class Hooked extends Node {
        transient int restored = 5;
        transient int forgotten = 6;

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
            out.writeInt(restored + 1);
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            restored = in.readInt();
        }
    }

    public static final class External extends Node implements Externalizable {
        transient int number = 5;

        public External() {}

        @Override
        public void writeExternal(ObjectOutput out) throws IOException {
            out.writeObject(left);
        }

        @Override
        public void readExternal(ObjectInput in) throws IOException, ClassNotFoundException {
            left = in.readObject();
        }
    }

    static final class Replaced implements Serializable {
        final int number;

        Replaced(int number) {
            this.number = number;
        }

        private Object writeReplace() {
            var replacement = new Replacement();
            replacement.number = number;
            return replacement;
        }
    }

    static final class Replacement implements Serializable {
        int number;

        private Object readResolve() {
            return new Replaced(number + 1);
        }
    }

    static final class NamedList extends ArrayList<Object> {
        final String name;
        transient int number = 5;

        NamedList(String name, List<Object> parts) {
            super(parts);
            this.name = name;
        }
    }

    static final class Rejected extends Exception {
        final int code;
        transient int number = 5;

        Rejected(int code) {
            super("rejected", new IllegalStateException("the cause"));
            this.code = code;
        }
    }

    enum Shape {
        PLAIN,
        WITH_BODY {}
    }

    static Node capturing(Object captured) {
        return new Node() {
            Object part() {
                return captured;
            }
        };
    }
}
