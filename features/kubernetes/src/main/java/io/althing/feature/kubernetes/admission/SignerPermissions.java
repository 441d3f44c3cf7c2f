package io.althing.feature.kubernetes.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Admission;
import io.althing.feature.kubernetes.resource.ObjectWrite;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// Requires the verb `approve` on the signer of a CertificateSigningRequest for a write of its
/// `approval`, and the verb `sign` for a change of its `status`.
public record SignerPermissions(Authorization authorization) implements Admission {
    @Override
    public CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        if (write.type().equals(ApiResource.SIGNING_REQUESTS) && write.old() instanceof ObjectNode old) {
            String signer = old.at("/spec/signerName").asText();
            if (write.subresource().equals("approval")) {
                require(write, "approve", signer);
            } else if (write.subresource().equals("status")
                    && !old.path("status").equals(object.path("status"))) {
                require(write, "sign", signer);
            }
        }
        return CompletableFuture.completedFuture(object);
    }

    private void require(ObjectWrite write, String verb, String signer) {
        if (Stream.of(signer, signer.split("/", 2)[0] + "/*")
                .map(name -> new AccessRequest(verb, write.type().group(), "signers", "", "", name))
                .noneMatch(request -> authorization.allows(write.user(), request))) {
            throw write.forbidden("user not permitted to " + verb + " requests with signerName \"" + signer
                    + "\": this needs the verb " + verb + " on that name of the resource signers."
                    + write.type().group());
        }
    }
}
