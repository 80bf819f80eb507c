package dev.raftd.packaging;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// What a 64-bit program or library needs at its start. `ldd` cannot tell that for another processor, because it runs the file's loader.
///
/// @param machine the number of its processor
/// @param needed  the absolute path of its loader, if it has one, and the file names of its libraries
record Elf(int machine, List<String> needed) {
    private static final byte[] MAGIC = {0x7f, 'E', 'L', 'F', 2};
    private static final int SECTION_BYTES = 64;
    private static final int DYNAMIC_ENTRY_BYTES = 16;
    private static final int SHT_DYNAMIC = 6;
    private static final int DT_NEEDED = 1;

    private record Section(int name, int type, int offset, int size, int link) {}

    static boolean isElf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
        }
    }

    static Elf of(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        bytes.order(bytes.get(5) == 1 ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN); // EI_DATA
        List<Section> sections = new ArrayList<>();
        for (int i = 0; i < bytes.getChar(60); i++) { // e_shnum
            int at = (int) bytes.getLong(40) + i * SECTION_BYTES; // e_shoff
            sections.add(new Section(bytes.getInt(at), bytes.getInt(at + 4), (int) bytes.getLong(at + 24), (int) bytes.getLong(at + 32),
                    bytes.getInt(at + 40)));
        }
        int names = sections.get(bytes.getChar(62)).offset; // e_shstrndx
        List<String> needed = new ArrayList<>();
        for (Section section : sections) {
            if (text(bytes, names + section.name).equals(".interp")) {
                needed.add(text(bytes, section.offset));
            }
            for (int at = section.offset; section.type == SHT_DYNAMIC && at < section.offset + section.size; at += DYNAMIC_ENTRY_BYTES) {
                if (bytes.getLong(at) == DT_NEEDED) {
                    needed.add(text(bytes, sections.get(section.link).offset + (int) bytes.getLong(at + Long.BYTES)));
                }
            }
        }
        return new Elf(bytes.getChar(18), List.copyOf(needed)); // e_machine
    }

    private static String text(ByteBuffer bytes, int start) {
        int end = start;
        while (bytes.get(end) != 0) {
            end++;
        }
        return US_ASCII.decode(bytes.slice(start, end - start)).toString();
    }
}
