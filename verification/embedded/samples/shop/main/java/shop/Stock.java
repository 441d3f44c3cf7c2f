package shop;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;

/** A participant of Seata's TCC mode. */
@LocalTCC
public interface Stock {
    @TwoPhaseBusinessAction(name = "stock", commitMethod = "commit", rollbackMethod = "rollback")
    boolean reserve(@BusinessActionContextParameter(paramName = "order") String order);

    boolean commit(BusinessActionContext context);

    boolean rollback(BusinessActionContext context);
}
