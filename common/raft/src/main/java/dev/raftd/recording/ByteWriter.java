package dev.raftd.recording;

import com.google.protobuf.CodedOutputStream;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes a recording into a growing array. Numbers are either fixed-width little-endian or varints (seven bits per byte, low bits first).
class ByteWriter {
    private byte[] array;
    private int size;

    ByteWriter(int capacity) {
        array = new byte[capacity];
    }

    int size() {
        return size;
    }

    int capacity() {
        return array.length;
    }

    byte[] array() {
        return array;
    }

    void clear() {
        size = 0;
    }

    byte[] copy(int from, int to) {
        return Arrays.copyOfRange(array, from, to);
    }

    byte[] toBytes() {
        return copy(0, size);
    }

    private void ensureCapacity(int extraBytes) {
        if (array.length - size < extraBytes) {
            array = Arrays.copyOf(array,
                    Math.max(Math.addExact(size, extraBytes), (int) Math.min(2L * array.length, Integer.MAX_VALUE - 8)));
        }
    }

    void put(int b) {
        ensureCapacity(1);
        array[size++] = (byte) b;
    }

    void flag(boolean f) {
        put(f ? 1 : 0);
    }

    void number(long n) {
        ensureCapacity(10);
        long rest = n;
        while ((rest & ~0x7fL) != 0) {
            array[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[size++] = (byte) rest;
    }

    void fixed32(int n) {
        ensureCapacity(Integer.BYTES);
        fixed32(size, n);
        size += Integer.BYTES;
    }

    /// Reserves space for a number that is filled in later.
    int reserve32() {
        ensureCapacity(Integer.BYTES);
        size += Integer.BYTES;
        return size - Integer.BYTES;
    }

    void fixed32(int at, int n) {
        for (int i = 0; i < Integer.BYTES; i++) {
            array[at + i] = (byte) (n >>> Byte.SIZE * i);
        }
    }

    void raw(byte[] bytes) {
        raw(bytes, 0, bytes.length);
    }

    void raw(byte[] bytes, int from, int length) {
        ensureCapacity(length);
        System.arraycopy(bytes, from, array, size, length);
        size += length;
    }

    void bytes(byte[] bytes) {
        number(bytes.length);
        raw(bytes);
    }

    void text(String s) {
        bytes(s.getBytes(StandardCharsets.UTF_8));
    }

    void message(Message m) {
        int length = Codec.sizeOf(m);
        number(length);
        ensureCapacity(length);
        try {
            Codec.write(m, CodedOutputStream.newInstance(array, size, length));
        } catch (IOException e) { // writing to an array only fails if the array is too short
            throw new IllegalStateException("the encoding is longer than the expected " + length + " bytes", e);
        }
        size += length;
    }

    void entry(Entry e) {
        put(e.type().ordinal());
        number(e.term());
        number(e.index());
        bytes(e.data());
    }
}
