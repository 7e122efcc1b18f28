package dev.balsa.lab.grading;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;
import org.jspecify.annotations.Nullable;

/** Reads an {@code .xlsx} file. */
final class Workbook {
  private static final long CONTENT_BYTES_MAX = 64 << 20;
  private static final int CELLS_MAX = 4_000_000;

  /** A spreadsheet has 15 significant digits, but stores 0.3 as 0.30000000000000004. */
  private static final MathContext DIGITS = new MathContext(15);

  private Workbook() {}

  /**
   * Returns the values in the first visible sheet, as they are stored, but with leading zeros.
   *
   * @throws IllegalArgumentException if the file is no workbook, or too large
   */
  static List<List<String>> rows(Path file) {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      if (zip.stream().mapToLong(ZipEntry::getSize).sum() > CONTENT_BYTES_MAX) {
        throw new IOException("it has more than " + (CONTENT_BYTES_MAX >> 20) + " MiB");
      }
      // The reader fails if it is to read formats and there are none.
      ReadingOptions options = new ReadingOptions(zip.getEntry("xl/styles.xml") != null, false);
      try (ReadableWorkbook workbook = new ReadableWorkbook(file.toFile(), options)) {
        return rows(
            workbook
                .getSheets()
                .filter(sheet -> sheet.getVisibility() == SheetVisibility.VISIBLE)
                .findFirst()
                .orElseThrow());
      }
    } catch (IOException | RuntimeException unreadable) {
      throw new IllegalArgumentException(
          "Cannot read the workbook %s: %s. Save it as CSV in UTF-8."
              .formatted(file, unreadable.getMessage()),
          unreadable);
    }
  }

  private static List<List<String>> rows(Sheet sheet) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    long cells = 0;
    try (Stream<Row> stream = sheet.openStream()) {
      for (Row row : (Iterable<Row>) stream::iterator) {
        cells += row.getCellCount();
        if (cells + row.getRowNum() > CELLS_MAX) {
          throw new IOException("it has more than " + CELLS_MAX + " cells");
        }
        List<String> texts = new ArrayList<>(row.stream().map(Workbook::text).toList());
        // An empty cell is stored if it has a format.
        while (!texts.isEmpty() && texts.getLast().isEmpty()) {
          texts.removeLast();
        }
        if (!texts.isEmpty()) {
          while (rows.size() < row.getRowNum() - 1) {
            rows.add(List.of());
          }
          rows.add(texts);
        }
      }
    }
    return rows;
  }

  private static String text(@Nullable Cell cell) {
    if (cell == null || !(cell.getValue() instanceof BigDecimal number)) {
      return cell == null ? "" : Objects.toString(cell.getValue(), "");
    }
    String digits = number.round(DIGITS).stripTrailingZeros().toPlainString();
    String format = Objects.toString(cell.getDataFormatString(), "");
    return format.matches("0+") && digits.matches("\\d+")
        ? format.substring(Math.min(digits.length(), format.length())) + digits
        : digits;
  }
}
