package example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = {"balsa.local=true", "ledger=target/test-ledger.txt"})
class InvoicesTest {
  @Test
  void numbersAreConsecutive(@Autowired Invoices invoices) throws Exception {
    assertThat(invoices.create()).isEqualTo(1);
    assertThat(invoices.create()).isEqualTo(2);
  }
}
