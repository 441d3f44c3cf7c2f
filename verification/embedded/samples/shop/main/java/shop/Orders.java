package shop;

import org.apache.seata.spring.annotation.GlobalTransactional;
import org.springframework.stereotype.Service;

/** Places each order in a global transaction. */
@Service
public class Orders {
    private final Stock stock;

    Orders(Stock stock) {
        this.stock = stock;
    }

    @GlobalTransactional
    public void place(String order) {
        stock.reserve(order);
    }
}
